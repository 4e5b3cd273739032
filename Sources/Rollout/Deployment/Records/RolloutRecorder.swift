internal import FleetAccess
internal import FleetModel
internal import NodeConnections

/// Updates the checkout's records at the start and at the end of a rollout.
struct RolloutRecorder {
  /// The identity of the run in the nodes' history.
  let run: NodeChange.Run
  private var record: RunRecord
  private let plan: DeploymentPlan
  private let fleet: ConnectedFleet

  init(plan: DeploymentPlan, fleet: ConnectedFleet) {
    self.plan = plan
    self.fleet = fleet
    let plannedNodes = Set(plan.nodes.map(\.name))
    record = RunRecord(plan, of: plan.nodes + fleet.nodes.filter { !plannedNodes.contains($0.name) })
    run = plan.checkout.makeRun(continuing: plan.options.goal == .release ? record.rolloutID : nil)
    record.rolloutID = run.rollout
  }

  /// Stores the rollout as incomplete. A rollback marks the previous rollout as rolled back instead.
  func recordStart() throws {
    if plan.isRecorded { try record.write(to: fleet.recordDirectory) }
    if plan.options.goal == .rollback, var previous = plan.previousRollout {
      previous.isRolledBack = true
      try previous.write(to: fleet.recordDirectory)
    }
  }

  /// Stores the rollout as complete, and forgets the removed nodes once no release counts them.
  func recordSuccess() throws {
    var completed = record
    completed.isComplete = true
    if plan.isRecorded { try completed.write(to: fleet.recordDirectory) }
    if plan.updatesAllNodes(of: fleet.model) { try RemovalRecord(readingFrom: fleet).clear() }
  }
}
