public import Diagnostics
public import FleetAccess
public import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// Checks that quorum groups can spare machines that are switched off or reset outside a rollout.
public struct OutageCheck: Sendable {
  private let fleet: ConnectedFleet
  private let stoppingNodes: Set<Name>
  private let isRestart: Bool

  private var suggestions: CommandSuggestions { fleet.suggestions }

  /// Creates a check for nodes that stop at the same time.
  ///
  /// - Parameter isRestart: Whether they start again at once.
  public init(fleet: ConnectedFleet, stoppingNodes: Set<Name>, isRestart: Bool) {
    self.fleet = fleet
    self.stoppingNodes = stoppingNodes
    self.isRestart = isRestart
  }

  /// Queries the voters, and reports groups that would lose their majority and voters that a rollout holds.
  public func run(interruptibleGroups: Set<Name>) async -> Report {
    let groups = fleet.groups.filter { group in
      !interruptibleGroups.contains(group.name.value)
        && group.voters.contains { stoppingNodes.contains($0.value) }
    }
    guard !groups.isEmpty else { return Report() }
    let voterNames = Set(groups.flatMap(\.voters).map(\.value))
    let voters = fleet.nodes.filter { voterNames.contains($0.name) }
    let snapshot = await FleetSnapshot(querying: voters, shell: fleet.shell)
    let removals = RemovalRecord(readingFrom: fleet)
    var ordering = RolloutPlan.Choices()
    ordering.sizes = snapshot.groupSizes(of: groups, removed: removals.groups(stillCountedIn: snapshot))
    var report = removals.warnings
    for group in groups {
      report.merge(quorumFindings(of: group, snapshot: snapshot, ordering: ordering))
    }
    // A rollout counts on the voters that it does not restart.
    for node in voters {
      guard let answer = snapshot[node.name] else { continue }
      report.merge(node.leaseFindings(for: answer, run: nil, suggestions: suggestions) ?? Report())
    }
    return report
  }

  /// Reports an error if the group cannot spare its stopping voters, or a warning if no voter answers.
  private func quorumFindings(of group: QuorumGroup, snapshot: FleetSnapshot, ordering: RolloutPlan.Choices)
    -> Report
  {
    let voters = fleet.nodes.filter { node in group.voters.contains { $0.value == node.name } }
    let stoppingVoters = voters.map(\.name).filter(stoppingNodes.contains)
    // If all are silent, the cause may be in the operator's network. One machine that hangs can still be reset.
    let hasAnyAnswer = voters.contains { snapshot[$0.name] != nil }
    let silenceCountsAsDown = hasAnyAnswer || isRestart && stoppingVoters.count == 1
    let states = voters.map { node in
      guard stoppingNodes.contains(node.name) else { return snapshot.state(of: node) }
      let isDown =
        snapshot.failure(of: node.name).map { $0.isSilence && silenceCountsAsDown }
        ?? (snapshot.serviceState(of: group, on: node) == .down)
      return RolloutNode(node.name, isDown ? .unready : .ready, isStale: true)
    }
    guard
      let shortfall = RolloutPlan.refusal(
        toSpare: stoppingNodes, among: states, groups: [group], choices: ordering)
    else {
      guard !hasAnyAnswer else { return Report() }
      return Report(
        Diagnostic(
          RolloutRules.majority, "no voter of group \(group.name.value) answers, so it counts as down",
          at: nil,
          help:
            "if it serves all the same, wait until \(stoppingVoters.listed) is back before you reset another voter",
          severity: .warning))
    }
    return shortfallError(for: shortfall, voters: voters, snapshot: snapshot)
  }

  /// Returns the error for a group that would lose its majority, which names the voters that are unavailable.
  private func shortfallError(
    for shortfall: RolloutPlan.Refusal, voters: [FleetNode], snapshot: FleetSnapshot
  ) -> Report {
    let stoppingVoters = voters.map(\.name).filter(stoppingNodes.contains)
    var message =
      "group \(shortfall.group) cannot spare \(stoppingVoters.listed): it needs \(shortfall.majority) of its \(shortfall.size) voters"
    var advice = stoppingVoters.count > 1 ? "name fewer voters; " : ""
    let unreadyVoters = shortfall.down.filter { snapshot[$0] != nil }
    if !unreadyVoters.isEmpty { message += "; not ready: \(unreadyVoters.listed)" }
    for node in voters {
      if let failure = snapshot.failure(of: node.name) { message += "; \(node.name) \(failure.message)" }
    }
    if !shortfall.down.isEmpty {
      advice = "see with `\(suggestions.command(.status))` what the others need; "
    }
    return Report(
      Diagnostic(
        RolloutRules.majority, message, at: nil,
        help: advice + "to let the group stop, run `\(suggestions.retry) --interrupt \(shortfall.group)`",
        node: shortfall.node.description))
  }
}
