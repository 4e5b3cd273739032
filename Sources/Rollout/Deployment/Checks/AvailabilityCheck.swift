internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import RolloutPlanning

/// Checks that quorum groups and services stay available during a rollout.
struct AvailabilityCheck {
  let plan: DeploymentPlan
  let fleet: Fleet
  let suggestions: CommandSuggestions

  /// The warnings about groups that are new in a running fleet, whose first voter would wait for the others
  /// in vain.
  var newGroupFindings: Report {
    var report = Report()
    guard let snapshot = plan.snapshot, plan.options.goal == .release else { return report }
    for (name, group) in fleet.groups.sorted(by: { $0.key < $1.key })
    where group.majority > 1 && !plan.options.simultaneousGroups.contains(name) {
      let voters = plan.nodes.filter { $0.groups.contains { $0.name.value == name } }
      guard voters.allSatisfy({ snapshot.serviceState(of: group, on: $0) == .absent }) else { continue }
      report.add(
        Diagnostic(
          RolloutRules.majority, "no voter runs group \(name) yet, and the first one has no majority",
          at: nil,
          help: "run `\(suggestions.retry) --together \(name)` to start them in one step", severity: .warning)
      )
    }
    return report
  }

  /// The findings about services whose only serving node would restart.
  var lastNodeFindings: Report {
    plan.schedule.lastNodes.reduce(into: Report()) { report, last in
      let areOthersExcluded = last.others.allSatisfy(plan.options.excludedNodes.contains)
      let others = last.others.map(\.description).abridged()
      report.add(
        Diagnostic(
          RolloutRules.lastNode,
          "\(last.node) restarts service \(last.service), and is its only node "
            + (areOthersExcluded ? "without \(others)" : "that serves: not \(others)"),
          at: nil, help: "repair or deploy \(others) first, unless the service may be down meanwhile",
          node: last.node.description))
    }
  }

  /// Reports groups that would lose their majority.
  ///
  /// It reports nothing if `earlierFindings` has an access error. Such a node is not down, so the voters can
  /// be counted only once the error is fixed.
  func quorumFindings(after earlierFindings: Report) -> Report {
    let accessErrors = [
      RolloutRules.hostKey, RolloutRules.otherHostKey, RolloutRules.noAccess, HostRules.unreadable,
    ].map(\.code)
    guard !earlierFindings.diagnostics.contains(where: { accessErrors.contains($0.code) }) else {
      return Report()
    }
    return plan.schedule.refusals.reduce(into: Report()) { report, shortfall in
      let (message, help) = explanation(of: shortfall)
      report.add(
        Diagnostic(RolloutRules.majority, message, at: nil, help: help, node: shortfall.node.description))
    }
  }

  /// Returns the message and the help for a group that has too few voters.
  private func explanation(of shortfall: RolloutPlan.Refusal) -> (message: String, help: String) {
    let downVoters = shortfall.down.listed
    let verb = shortfall.down.count == 1 ? "is" : "are"
    let requirement = "group \(shortfall.group) needs \(shortfall.majority) of \(shortfall.size) voters"
    let repairHelp =
      "repair \(downVoters), then run `\(suggestions.includingNodes(shortfall.down.map(\.description)).retry)`"
    if shortfall.kind == .start {
      return (
        message: "\(requirement) to start, and \(downVoters) \(verb) missing",
        help: "run `\(suggestions.removingOption("without").command(.deploy))` to start them together"
      )
    }
    if shortfall.kind == .grow, !downVoters.isEmpty {
      return (
        message: "\(requirement) while \(shortfall.node) joins: \(downVoters) \(verb) down", help: repairHelp
      )
    }
    if shortfall.unnamed > 0 {
      return (
        message: "\(requirement), as its nodes count \(shortfall.unnamed) more than the profile names",
        help:
          "restore their profiles and run `\(suggestions.removeCommand(for: "NODE"))` for each; if they have left "
          + "the cluster, run `\(suggestions.retry) --interrupt \(shortfall.group)`"
      )
    }
    if downVoters.isEmpty {
      return (
        message: "\(requirement) and cannot spare \(shortfall.node)",
        help: "run `\(suggestions.retry) --interrupt \(shortfall.group)` to accept the interruption"
      )
    }
    return (
      message: "\(requirement) and cannot spare \(shortfall.node): \(downVoters) \(verb) down",
      help: repairHelp
    )
  }
}
