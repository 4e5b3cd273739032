internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import Host
internal import RolloutPlanning

/// Holds nodes back until their quorum groups can spare them, because voters may have failed since the plan was made.
struct QuorumGate {
  let rollout: ActiveRollout
  /// The nodes that are about to restart services or reboot.
  let nodes: [FleetNode]

  private var plan: DeploymentPlan { rollout.plan }
  private var context: ExecutionContext { rollout.context }

  /// Waits until the groups can spare the nodes. Returns an error after a timeout or Ctrl-C.
  func wait() async -> Report {
    await poll(timeout: nodes.first.map { context.options.confirmationTimeout(for: $0) / 2 } ?? 0)
  }

  /// Queries the voters once. Returns an error if the groups cannot spare the nodes, or after Ctrl-C.
  func checkOnce() async -> Report {
    await poll(timeout: 0)
  }

  /// Queries the voters at least once, until the groups can spare the nodes or `timeout` seconds have passed.
  private func poll(timeout: Int) async -> Report {
    guard let firstNode = nodes.first else { return Report() }
    let groups = nodes.flatMap { plan.steps[$0.name]?.restartingGroups ?? [] }
    var shortfall: RolloutPlan.Refusal?
    let deadline = Deadline(seconds: timeout)
    _ = await context.progress.whileWaiting(on: firstNode.name, for: "the other voters") {
      await deadline.poll(isEager: true) { () -> Bool? in
        shortfall = await findShortfall(in: groups)
        return shortfall == nil || HostInterruption.isWanted ? true : nil
      }
    }
    guard !HostInterruption.isWanted else { return rollout.interruptionError(before: firstNode) }
    guard let shortfall else { return Report() }
    let unreadyVoters = shortfall.down.listed
    return (plan.steps[shortfall.node]?.node ?? firstNode).finding(
      RolloutRules.majority,
      message: "cannot be spared by group \(shortfall.group) now"
        + (unreadyVoters.isEmpty ? "" : "; not ready: \(unreadyVoters)"),
      help: (unreadyVoters.isEmpty ? "" : "repair \(unreadyVoters), then ") + "run `\(rollout.resumeCommand)`"
    )
  }

  /// Queries the voters, and returns a group that would lose its majority without the nodes, if there is one.
  private func findShortfall(in groups: [QuorumGroup]) async -> RolloutPlan.Refusal? {
    let voterNames = Set(groups.flatMap(\.voters).map(\.value))
    // The plan does without the voters that were silent, and each query would wait for them again.
    let voters = plan.nodes.filter { voterNames.contains($0.name) && plan.snapshot?[$0.name] != nil }
    let snapshot = await FleetSnapshot(querying: voters, shell: context.shell)
    // A voter that has started since the plan has made its group larger.
    var ordering = plan.ordering
    for group in groups {
      let installedCount = snapshot.installedVoterCount(of: group)
      ordering.sizes[group.name.value] = ordering.sizes[group.name.value].map { max($0, installedCount) }
    }
    let states = voters.map { snapshot.state(of: $0, step: plan.steps[$0.name]) }
    return RolloutPlan.refusal(
      toSpare: Set(nodes.map(\.name)), among: states, groups: groups, choices: ordering)
  }
}
