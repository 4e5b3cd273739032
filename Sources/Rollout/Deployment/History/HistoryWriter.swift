internal import Bundles
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SecretStore

/// Records a run in the history of its nodes. A node that cannot write its history still changes, because a full disk
/// may be the reason for the change.
struct HistoryWriter: Sendable {
  let plan: DeploymentPlan
  let run: NodeChange.Run
  let context: ExecutionContext

  /// The errors that count as a node's own failure. Other errors are about nodes that wait for their turn, or that
  /// cannot be reached.
  private static let failureCodes: [Code] = [
    RolloutRules.failed, RolloutRules.refused, RolloutRules.task, RolloutRules.unhealthy, StackRules.invalid,
    StackRules.failedTwin,
  ].map(\.code)
  private static let reasonLengthLimit: Int = 500

  private var changingNodes: [FleetNode] { plan.steps.values.map(\.node) }

  /// Records each node's step before the first node changes. The switches then record their own progress.
  func recordPlan() async {
    let hasFinalTasks = plan.hasFinalTasks
    await recordEvents(on: changingNodes) { node in
      plan.steps[node.name].flatMap { historyEntry(for: $0, hasFinalTasks: hasFinalTasks) }.map(
        HistoryEvent.planned)
    }
  }

  /// Records which nodes have failed or, after a success, that the final tasks have run.
  func recordResult(_ report: Report) async {
    let failures = report.errors.diagnostics.filter { Self.failureCodes.contains($0.code) }
    await recordEvents(on: changingNodes) { node in
      guard let failure = failures.first(where: { $0.node == node.name.description }) else { return nil }
      return .reached(.failed, run: run.id, reason: String(failure.message.prefix(Self.reasonLengthLimit)))
    }
    guard plan.hasFinalTasks, !report.hasErrors else { return }
    let owingNodes = plan.nodes.filter { node in
      plan.steps[node.name] != nil || plan.snapshot?[node.name]?.history.owesTasks == true
    }
    await recordEvents(on: owingNodes) { _ in .tasksDone }
  }

  /// Adds the event that `makeEvent` returns to the history of each node. A failure is only logged.
  private func recordEvents(
    on nodes: [FleetNode], makeEvent: @escaping @Sendable (FleetNode) -> HistoryEvent?
  ) async {
    _ = await nodes.mapConcurrently { node in
      guard let event = makeEvent(node) else { return }
      var outcome = try? await context.shell.run(.record(event), on: node.host)
      // The shared connection may not have survived the switch.
      if outcome == nil { outcome = try? await context.shell.run(.record(event), on: node.host) }
      if outcome?.isDone != true { context.logHistoryError(outcome?.message ?? "no answer", on: node) }
    }
  }

  /// Returns the history entry for a step, or `nil` if the step does not switch the node.
  private func historyEntry(for step: DeploymentStep, hasFinalTasks: Bool) -> NodeChange? {
    guard step.needsSwitch, let release = step.targetRelease, step.answer != nil else { return nil }
    var change = NodeChange(run, historyAction(for: step), from: step.currentRelease, to: release)
    change.commit = plan.commit(of: step)
    let delivery = SecretDelivery(step)
    change.secrets = delivery.files.filter { $0.stored != nil && delivery.replacesValue(of: $0) }.names
    let declaredFiles = delivery.files.filter { $0.declaration != nil }
    for file in delivery.files {
      let sources = Set(file.source?.files ?? [])
      let names = declaredFiles.filter { $0.stored.map(sources.contains) == true }.names
      if !names.isEmpty { change.secretFiles[file.path] = names }
    }
    if step.action == .install {
      change.readings = step.node.secretsByCredential.compactMapValues(\.historyKey)
      change.addresses = plan.moves.addressRecords[step.node.name] ?? [:]
      change.logins = Set(step.node.loginKeys.map(\.fingerprint)).sorted()
      let stamps = step.newTaskStamps
      if !stamps.digests.isEmpty || !stamps.programs.isEmpty { change.taskStamps = stamps }
    }
    change.owesTasks = hasFinalTasks && step.sendsSecrets
    return change
  }

  /// Returns the kind of action under which the history lists a step.
  private func historyAction(for step: DeploymentStep) -> NodeChange.Action {
    if step.rollbackTarget != nil { return .rollback }
    if step.action == .upgrade { return .upgrade }
    if case .restart = step.action { return .restart }
    if step.changesRelease { return .deploy }
    return step.changedSecrets.isEmpty ? .repair : .secrets
  }
}
