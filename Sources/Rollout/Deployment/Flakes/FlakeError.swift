internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import RolloutPlanning

/// An error in evaluating or building a flake.
struct FlakeError: Error, Hashable {
  var rule: Rule = RolloutRules.unsupported
  let message: String
  /// The action that the operator should take before retrying.
  var remedy: String = "fix the cause"
  /// The lines of Nix's error output.
  var nixOutput: [String] = []

  /// Whether Nix failed because the lock file needs an update. Nix has no exit status for this.
  var isLockOutdated: Bool { nixOutput.contains { $0.contains("--no-update-lock-file") } }

  /// Whether Nix failed because the flake lacks the requested attribute.
  var isAttributeMissing: Bool { nixOutput.contains { $0.contains("does not provide attribute") } }

  /// Returns the error as a finding that starts with `summary` and quotes Nix's output.
  ///
  /// - Parameter retryCommand: The command that has failed.
  func report(summary: String, retryCommand: String, node: Name? = nil) -> Report {
    var finding = Diagnostic(
      rule, "\(summary): \(message)", at: nil, help: "\(remedy), then run `\(retryCommand)`",
      node: node?.description
    )
    finding.quotation = nixOutput
    return Report(finding)
  }

  /// Returns one finding for each distinct error, naming the nodes that it affects.
  static func report(for errors: [Name: FlakeError], suggestions: CommandSuggestions) -> Report {
    errors.sorted { $0.key < $1.key }.grouped(by: \.value).reduce(into: Report()) { report, group in
      let summary = "\(group.map(\.key).abridged) \(group.count == 1 ? "has" : "have") no system to deploy"
      report.merge(
        group[0].value.report(summary: summary, retryCommand: suggestions.retry, node: group[0].key))
    }
  }
}

extension FlakeError {
  private static let maximumLineCount: Int = 100

  /// Creates the error for a failed `nix` subcommand from its error output, leaving out warnings.
  ///
  /// Only the end of a long output is kept, because a trace ends with the cause.
  init(subcommand: String, standardError: [UInt8]) {
    let allLines = String(decoding: standardError, as: UTF8.self).split(whereSeparator: \.isNewline).map(
      String.init)
    let lines = allLines.filter { !$0.hasPrefix("warning:") }
    self.init(
      message: "nix \(subcommand) failed",
      nixOutput: (lines.count > Self.maximumLineCount ? ["…"] : []) + lines.suffix(Self.maximumLineCount))
  }
}
