public import Diagnostics
public import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// Checks that a plan still holds. An operator may take minutes to accept it, and no lease holds the nodes
/// meanwhile.
public struct StalePlanCheck: Sendable {
  private let fleet: ConnectedFleet

  public init(fleet: ConnectedFleet) {
    self.fleet = fleet
  }

  /// Queries the nodes again, and reports each one that has changed or whose release was built again.
  public func findChanges(since plan: DeploymentPlan) async -> Report {
    guard let oldSnapshot = plan.snapshot else { return Report() }
    let nodes = plan.nodes.filter { oldSnapshot[$0.name] != nil }
    let newSnapshot = await FleetSnapshot(querying: nodes, shell: fleet.shell)
    return nodes.reduce(into: Report()) { report, node in
      if case .failure(let failure) = newSnapshot.answers[node.name] {
        report.merge(node.finding(for: failure, suggestions: fleet.suggestions))
      } else if let change = describeChange(of: node, in: plan, from: oldSnapshot, to: newSnapshot) {
        report.merge(
          node.finding(
            RolloutRules.held, message: "\(change) since the plan was made",
            help: "nothing was changed; run `\(fleet.suggestions.retry)` for a new plan"))
      }
    }
  }

  /// Describes how a node differs between two snapshots. Returns `nil` if its plan still holds.
  private func describeChange(
    of node: FleetNode, in plan: DeploymentPlan, from oldSnapshot: FleetSnapshot,
    to newSnapshot: FleetSnapshot
  )
    -> String?
  {
    guard let old = oldSnapshot[node.name], let new = newSnapshot[node.name] else { return nil }
    if plan.steps[node.name]?.action == .install, node.release?.isUnchangedOnDisk == false {
      return "was built again"
    }
    if old.status?.release?.id != new.status?.release?.id { return "has got another release" }
    if old.secrets != new.secrets || old.trust != new.trust { return "has got other secrets or keys" }
    if old.history.changes.last?.run != new.history.changes.last?.run || old.isRemoved != new.isRemoved
      || (old.status?.unconfirmed == nil) != (new.status?.unconfirmed == nil)
    {
      return "was changed by another run"
    }
    // The schedule protects the services that were up, and changes the nodes that were down together.
    return oldSnapshot.state(of: node) == newSnapshot.state(of: node)
      ? nil : "has a service that went down or came up"
  }
}
