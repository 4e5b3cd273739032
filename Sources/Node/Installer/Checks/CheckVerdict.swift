internal import Bundles
internal import InstallerCalls

/// The result of the checks, once the rules that the operator has skipped are taken into account.
struct CheckVerdict {
  /// The status of the first finding that was not skipped, or else `.waived` if any was skipped, or else `.done`.
  let status: ExitCode
  /// The rules that were violated, but skipped.
  let skippedRules: [String]

  var isAccepted: Bool { status == .done || status == .waived }

  /// Logs each finding, and returns the verdict on all of them.
  static func report(_ findings: [InstallerError], in context: InstallerContext) -> CheckVerdict {
    var skippedRules: [String] = []
    var failureStatus: ExitCode?
    for finding in findings {
      let isSkipped = context.options.skips(finding.rule)
      if !isSkipped {
        failureStatus = failureStatus ?? finding.code
      } else if let rule = finding.rule?.rawValue, skippedRules.last != rule {
        skippedRules.append(rule)
      }
      context.console.report(finding, isSkipped: isSkipped)
    }
    return CheckVerdict(
      status: failureStatus ?? (skippedRules.isEmpty ? .done : .waived), skippedRules: skippedRules)
  }
}
