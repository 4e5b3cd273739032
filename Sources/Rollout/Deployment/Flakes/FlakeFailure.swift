internal import FleetAccess
internal import Diagnostics
internal import FleetModel
internal import RolloutPlanning

/// Why a flake yields no system.
struct FlakeError: Error, Hashable {
  var rule = RolloutRules.unsupported
  let message: String
  var remedy = "fix the cause"
  /// What Nix said.
  var nixOutput: [String] = []

  /// Nix has no exit status for this.
  var isLockOutdated: Bool { nixOutput.contains { $0.contains("--no-update-lock-file") } }

  var isAttributeMissing: Bool { nixOutput.contains { $0.contains("does not provide attribute") } }

  /// - Parameter again: The command that has failed.
  func report(summary subject: String, retryCommand again: String, node: Name? = nil) -> Report {
    var finding = Diagnostic(
      rule, "\(subject): \(message)", at: nil, help: "\(remedy), then run `\(again)`", node: node?.description
    )
    finding.quotation = nixOutput
    return Report(finding)
  }

  /// One finding for all nodes with the same failure.
  static func report(for failures: [Name: FlakeError], suggestions: CommandSuggestions) -> Report {
    failures.sorted { $0.key < $1.key }.grouped(by: \.value).reduce(into: Report()) { report, same in
      let subject = "\(same.map(\.key).abridged) \(same.count == 1 ? "has" : "have") no system to deploy"
      report.merge(same[0].value.report(summary: subject, retryCommand: suggestions.retry, node: same[0].key))
    }
  }
}

extension FlakeError {
  private static let longest = 100

  /// Keeps the end of a long message: a trace ends with the cause.
  init(subcommand verb: String, standardError errors: [UInt8]) {
    let all = String(decoding: errors, as: UTF8.self).split(whereSeparator: \.isNewline).map(String.init)
    let lines = all.filter { !$0.hasPrefix("warning:") }
    self.init(
      message: "nix \(verb) failed",
      nixOutput: (lines.count > Self.longest ? ["…"] : []) + lines.suffix(Self.longest))
  }
}
