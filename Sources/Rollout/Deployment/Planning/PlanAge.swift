public import Diagnostics
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// A person may take minutes to accept a plan, and nothing holds the nodes meanwhile.
extension FleetDeployment {
  /// A finding for each node that is no longer as the plan found it, or whose release was built again.
  public func changes(since plan: DeploymentPlan) async -> Report {
    guard let before = plan.survey else { return Report() }
    let nodes = plan.nodes.filter { before[$0.name] != nil }
    let now = await FleetSurvey(nodes, shell)
    return nodes.reduce(into: Report()) { report, node in
      if case .failure(let failure) = now.answers[node.name] {
        report.merge(node.finding(failure, next))
      } else if let change = change(of: node, in: plan, before, now) {
        report.merge(
          node.finding(
            RolloutRules.held, "\(change) since the plan was made",
            help: "nothing was changed; run `\(next.again)` for a new plan"))
      }
    }
  }

  private func change(
    of node: DeploymentNode, in plan: DeploymentPlan, _ before: FleetSurvey, _ now: FleetSurvey
  )
    -> String?
  {
    guard let old = before[node.name], let new = now[node.name] else { return nil }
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
    // The steps spare what was serving, and take together what was down.
    return before.state(of: node) == now.state(of: node) ? nil : "has a service that went down or came up"
  }
}
