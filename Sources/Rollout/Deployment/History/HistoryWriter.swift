internal import Diagnostics
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SecretStore

/// Tells the nodes what a run does to them. A node that cannot write it down still changes: a full disk may be why.
struct HistoryWriter: Sendable {
  let plan: DeploymentPlan
  let run: NodeChange.Run
  let context: RunContext

  /// Records the plan before the work, and its failures afterwards. The switches record themselves.
  func recording(_ work: () async -> Report) async -> Report {
    let (hasTasks, changing) = (plan.hasFinalTasks, plan.steps.values.map(\.node))
    await record(on: changing) { node in
      plan.steps[node.name].flatMap { change(of: $0, hasTasks: hasTasks) }.map(HistoryEvent.planned)
    }
    let report = await work()
    // The other findings are about nodes that wait for their turn, or that cannot be reached.
    let failures = [
      RolloutRules.failed, RolloutRules.refused, RolloutRules.task, RolloutRules.unhealthy,
      StackRules.invalid, StackRules.failedTwin,
    ].map(
      \.code)
    let causes = report.errors.diagnostics.filter { failures.contains($0.code) }
    await record(on: changing) { node in
      causes.first { $0.node == node.name.description }.map {
        HistoryEvent.reached(.failed, run: run.id, reason: String($0.message.prefix(500)))
      }
    }
    if hasTasks, !report.hasErrors {
      let owing = plan.nodes.filter {
        plan.steps[$0.name] != nil || plan.survey?[$0.name]?.history.owesTasks == true
      }
      await record(on: owing) { _ in .tasksDone }
    }
    return report
  }

  private func record(
    on nodes: [DeploymentNode], _ event: @escaping @Sendable (DeploymentNode) -> HistoryEvent?
  ) async {
    _ = await FleetSurvey.each(nodes) { node in
      if let event = event(node) { await context.record(event, on: node) }
    }
  }

  private func change(of step: DeploymentStep, hasTasks: Bool) -> NodeChange? {
    guard step.switches, let release = step.next, step.answer != nil else { return nil }
    let action: NodeChange.Action =
      if step.rollback != nil {
        .rollback
      } else if step.action == .upgrade {
        .upgrade
      } else if case .restart = step.action {
        .restart
      } else if step.bringsOtherRelease {
        .deploy
      } else {
        step.secrets.isEmpty ? .repair : .secrets
      }
    var change = NodeChange(run, action, from: step.former, to: release)
    change.commit = plan.commit(of: step)
    let delivery = SecretDelivery(step)
    change.secrets = delivery.files.filter { $0.stored != nil && delivery.replaces($0) }.names
    let declared = delivery.files.filter { $0.declaration != nil }
    for file in delivery.files {
      let sources = Set(file.source?.files ?? [])
      let names = declared.filter { $0.stored.map { sources.contains($0) } == true }.names
      if !names.isEmpty { change.secretFiles[file.path] = names }
    }
    if step.action == .install {
      change.readings = step.node.readings.compactMapValues(\.key)
      change.addresses = plan.moves.records[step.node.name] ?? [:]
      change.logins = Set(step.node.logins.map(\.fingerprint)).sorted()
    }
    change.owesTasks = hasTasks && step.sendsSecrets
    return change
  }
}

extension DeploymentPlan {
  /// Where a step's release comes from. What was built before is not of the commit that is checked out now.
  func commit(of step: DeploymentStep) -> NodeChange.Commit? {
    guard choices.resumes || choices.goal != .release else { return checkout.commit }
    return step.answer?.history.changes.last { $0.action == .deploy && $0.to.isSame(as: step.next) }?.commit
  }
}

extension RunContext {
  func record(_ event: HistoryEvent, on node: DeploymentNode) async {
    // The shared connection may not have survived the switch.
    var outcome = try? await shell.run(.record(event), on: node.host)
    if outcome == nil { outcome = try? await shell.run(.record(event), on: node.host) }
    if outcome?.isDone != true { tell(node, unrecorded: outcome?.message ?? "no answer") }
  }

  /// The commands that add how far this run is; none if it is not recorded.
  func recording(_ result: NodeChange.Result) -> [NodeCommand] {
    recordedRun.map { [.record(.reached(result, run: $0))] } ?? []
  }

  func tell(_ node: DeploymentNode, unrecorded cause: String) {
    tell(node, "cannot add to its history: \(cause)")
  }
}
