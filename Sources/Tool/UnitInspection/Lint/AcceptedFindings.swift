public import Diagnostics

/// Applies `.imagegen.yaml` to the findings of other commands than `lint`.
///
/// The settings can only accept or lower a finding there, so they never make such a command fail.
public enum AcceptedFindings {
  /// The families that describe running nodes or imported tables, and not profiles.
  static let otherFamilies: Set<String> = ["IM", "ND", "RO"]

  /// Returns a report without the warnings and notes that the project accepts, and with a warning for each mistake in its
  /// settings.
  ///
  /// - Parameter profiles: The directory from which the settings are searched upwards.
  public static func remove(from report: Report, profiles: String, registry: inout SourceRegistry)
    throws(CommandFailure) -> Report
  {
    let isAboutProfiles = { (finding: Diagnostic) in !otherFamilies.contains(finding.code.family) }
    guard report.diagnostics.contains(where: { $0.severity < .error && isAboutProfiles($0) }) else {
      return report
    }
    var places = UnitPlaces(profiles: profiles)
    places.includesAllNodes = true
    let setup = try LintSetup(LintRequest(places), &registry).selectingEverything
    guard setup.folder != nil else { return report }
    let baseline = try BaselineFile(for: setup).read(registering: &registry)
    let run = LintRun(setup: setup, registry: registry)
    var filter = FindingFilter(for: run, raisesSeverities: false)
    filter.add(report.filter(isAboutProfiles))

    var result = run.findings(in: [], adding: filter.optional).found
    if let known = baseline.value { result = run.unknown(result, known, asked: LintRun.Scope()) }
    result.merge(filter.mandatory)
    result.merge(report.filter { !isAboutProfiles($0) })
    for var mistake in setup.findings.errors.diagnostics + baseline.report.diagnostics {
      mistake.severity = .warning
      result.add(mistake)
    }
    return result
  }
}
