internal import Bundles
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import Host
internal import NodeConnections
internal import RolloutPlanning

/// Checks that each system of the user's flake is meant for the machine that would receive it.
struct OwnFlakeCheck {
  /// The rules that the operator has turned off with `--skip`.
  let skippedRules: [String]
  let suggestions: CommandSuggestions

  /// Returns a finding for each node whose new system is for a different architecture or host name.
  func report(on steps: some Sequence<DeploymentStep>) -> Report {
    var report = Report()
    for step in steps.sorted(by: { $0.node.name < $1.node.name }) where step.changesRelease {
      guard let machine = step.node.release?.machine, let answer = step.answer,
        !step.node.identityFindings(for: answer).hasErrors
      else { continue }
      report.merge(mismatchFindings(for: machine, node: step.node, answer: answer))
    }
    return report
  }

  /// Returns a finding if the node's architecture or host name differs from the configured `machine`.
  private func mismatchFindings(for machine: BuiltRelease.Machine, node: FleetNode, answer: NodeAnswer)
    -> Report
  {
    let help = "check `access.ssh` and `configuration` of the node"
    if let platform = machine.platform,
      Self.processorFamily(of: platform) != Self.processorFamily(of: answer.architecture)
    {
      return node.finding(
        RolloutRules.wrongNode,
        message:
          "is reached at a machine with the architecture \(answer.architecture), but its configuration is for \(platform)",
        help: help + ", and nixpkgs.hostPlatform in the flake")
    }
    guard let expectedName = Self.shortHostName(machine.hostName),
      let actualName = Self.shortHostName(answer.hostName),
      expectedName != actualName,
      !skippedRules.contains(NodeRule.node.rawValue)
    else { return Report() }
    return node.finding(
      RolloutRules.wrongNode,
      message: "is reached at a machine named \(actualName), but its configuration is for \(expectedName)",
      help: help + "; to rename the machine, run `\(suggestions.retry) --skip \(NodeRule.node.rawValue)`")
  }

  /// Returns the processor family of a Nix platform or of `uname -m`, so that the two can be compared.
  static func processorFamily(of name: String) -> String {
    let processor = String(name.prefix { $0 != "-" }).replacing("powerpc", with: "ppc")
    return ["armv", "mips"].first { processor.hasPrefix($0) } ?? processor
  }

  /// Returns a host name in lower case without its domain, or `nil` if it is absent or only a default name.
  static func shortHostName(_ name: String?) -> String? {
    let label = (name ?? "").prefix { $0 != "." }.lowercased()
    return ["", "nixos", "localhost"].contains(label) ? nil : label
  }
}
