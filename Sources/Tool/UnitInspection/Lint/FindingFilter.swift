internal import AllRules
internal import Diagnostics
internal import UnitLint

/// Sorts findings about profiles into those that are always shown, and those that a project's settings decide on.
struct FindingFilter {
  /// Errors, and warnings that protect a disk, data or a secret.
  private(set) var mandatory: Report = .init()
  /// The other findings that are selected and not ignored. Exceptions for files and the baseline may still hide them.
  private(set) var optional: Report = .init()
  /// Whether a profile has an error, which hides other findings. A warning that `severity` raises hides none.
  private(set) var hasProfileErrors: Bool = false

  private let run: LintRun
  private let raisesSeverities: Bool

  /// - Parameter raisesSeverities: Whether `severity` in the settings can make a finding more severe.
  init(for run: LintRun, raisesSeverities: Bool = true) {
    self.run = run
    self.raisesSeverities = raisesSeverities
  }

  /// - Parameter errorsAreMandatory: Whether the report's errors stop a build, so that nothing may hide them.
  mutating func add(_ report: Report, errorsAreMandatory: Bool = true) {
    let settings = run.setup.settings
    if errorsAreMandatory, report.hasErrors { hasProfileErrors = true }
    for var finding in report.diagnostics {
      let configured = settings.severities[finding.code] ?? finding.severity
      let severity = raisesSeverities ? configured : min(configured, finding.severity)
      if let reason = Self.reasonToShow(finding, errorsAreMandatory: errorsAreMandatory) {
        if severity < finding.severity || isIgnored(finding) {
          let refusal = "\(finding.code) cannot be ignored here, because \(reason)"
          finding.help = finding.help.map { "\($0); \(refusal)" } ?? refusal
        }
        finding.severity = max(finding.severity, severity)
        mandatory.add(finding)
      } else if settings.isReported(finding.code), !settings.assumesAbsentPackage(finding) {
        finding.severity = severity
        optional.add(finding)
      }
    }
  }

  private static func reasonToShow(_ finding: Diagnostic, errorsAreMandatory: Bool) -> String? {
    if finding.severity == .error, errorsAreMandatory { return "it is an error" }
    let isProtected = finding.severity > .note && ProtectedRules.contains(finding.code)
    return isProtected ? "it protects a disk, data or a secret" : nil
  }

  private func isIgnored(_ finding: Diagnostic) -> Bool {
    run.setup.settings.ignored.contains(where: finding.code.isNamed) || run.hasException(for: finding)
  }
}
