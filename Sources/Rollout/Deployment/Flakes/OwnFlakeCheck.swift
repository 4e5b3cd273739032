internal import FleetAccess
internal import Bundles
internal import Diagnostics
internal import FleetModel
internal import Host
internal import NodeConnections
internal import RolloutPlanning

/// Holds the systems of the user's flake against their machines.
struct OwnFlakeCheck {
  /// Rules that the operator waives.
  let skippedRules: [String]
  let suggestions: CommandSuggestions

  func report(on steps: some Sequence<DeploymentStep>) -> Report {
    var report = Report()
    for step in steps.sorted(by: { $0.node.name < $1.node.name }) where step.changesRelease {
      guard let machine = step.node.release?.machine, let answer = step.answer,
        !step.node.identityFindings(for: answer).hasErrors
      else { continue }
      report.merge(mismatch(of: machine, node: step.node, answer: answer))
    }
    return report
  }

  private func mismatch(of machine: BuiltRelease.Machine, node: FleetNode, answer: NodeAnswer)
    -> Report
  {
    let check = "check `access.ssh` and `configuration` of the node"
    if let platform = machine.platform,
      Self.processorFamily(of: platform) != Self.processorFamily(of: answer.architecture)
    {
      return node.finding(
        RolloutRules.wrongNode,
        message:
          "is reached at a machine with the architecture \(answer.architecture), but its configuration is for \(platform)",
        help: check + ", and nixpkgs.hostPlatform in the flake")
    }
    guard let wanted = Self.shortHostName(machine.hostName), let found = Self.shortHostName(answer.hostName),
      wanted != found,
      !skippedRules.contains(NodeRule.node.rawValue)
    else { return Report() }
    return node.finding(
      RolloutRules.wrongNode,
      message: "is reached at a machine named \(found), but its configuration is for \(wanted)",
      help: check + "; to rename the machine, run `\(suggestions.retry) --skip \(NodeRule.node.rawValue)`")
  }

  /// What a platform of Nix and `uname -m` have in common.
  static func processorFamily(of name: String) -> String {
    let processor = String(name.prefix { $0 != "-" }).replacing("powerpc", with: "ppc")
    return ["armv", "mips"].first { processor.hasPrefix($0) } ?? processor
  }

  /// A host name without its domain; `nil` for those of machines that were never named.
  static func shortHostName(_ name: String?) -> String? {
    let label = (name ?? "").prefix { $0 != "." }.lowercased()
    return ["", "nixos", "localhost"].contains(label) ? nil : label
  }
}
