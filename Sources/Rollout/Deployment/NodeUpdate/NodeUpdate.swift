internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import RolloutPlanning

/// The step of one node in a running rollout, with its timeouts and all that its operations share.
final class NodeUpdate: Sendable {
  let step: DeploymentStep
  let context: ExecutionContext
  let updater: any NodeUpdater
  let unitWatch: UnitWatch
  let secretDelivery: SecretDelivery
  /// The tasks that run during the switch, between the start of some units and that of the others.
  let switchTasks: [PlannedTask]

  /// The seconds for a server's firmware and boot.
  static let bootTimeout: Int = 900
  /// The seconds reserved for each of the last two things in the countdown: staying ready, and the confirmation.
  static let marginSeconds: Int = 5
  private static let maxConfirmationWindow: Int = 86_400
  private static let rollbackMarginSeconds: Int = 60

  init(step: DeploymentStep, wave: RolloutPlan.Wave, plan: DeploymentPlan, context: ExecutionContext) {
    self.step = step
    self.context = context
    unitWatch = UnitWatch(step: step, context: context)
    secretDelivery = SecretDelivery(step)
    switchTasks = plan.tasks.filter { $0.awaitedUnits != nil && $0.node.name == step.node.name }
    let hasGrowingGroup = step.node.groups.contains { group in
      (plan.ordering.sizes[group.name.value] ?? .max) < group.voters.count
    }
    // The installer would also refuse for a group that the step leaves alone. `QuorumGate` has counted the others.
    let hasUntouchedGroup = step.restartingGroups.count < step.node.groups.count
    let unitOrder = plan.moves.unitOrder(on: step.node.name)
    let request = UpdateRequest(
      step: step, secretsArchive: secretDelivery.archive,
      allowsMajorityLoss: wave.kind == .repair || !wave.interrupts.isEmpty || hasGrowingGroup
        || hasUntouchedGroup,
      context: context, tasks: plan.tasks.filter { $0.node.name == step.node.name },
      firstStageUnits: switchTasks.first?.awaitedUnits ?? [], unitsToStartFirst: unitOrder.starting,
      unitsToReloadFirst: unitOrder.reloading)
    updater = step.node.driver.makeUpdater(for: request)
  }

  /// The seconds for which the services that restart must stay ready.
  var steadySeconds: Int { step.node.steadySeconds(of: step.affectedServices) }

  /// The seconds in which the release must be confirmed. A long steady time does not shorten the time to become ready.
  var confirmationWindow: Int {
    let taskSeconds = switchTasks.map { $0.task.declaration.timeout.milliseconds / 1000 }.reduce(0, +)
    let startSeconds = context.options.confirmationTimeout(for: step.node) * (switchTasks.isEmpty ? 1 : 2)
    return min(
      startSeconds + taskSeconds + max(0, steadySeconds - Self.marginSeconds), Self.maxConfirmationWindow)
  }

  /// The seconds after which an unconfirmed node has rolled back. A whole system may need a reboot for that.
  var rollbackTimeout: Int {
    let bootSeconds = step.node.system.isWholeSystem ? Self.bootTimeout : 0
    return confirmationWindow + Self.rollbackMarginSeconds + step.node.stopSeconds + bootSeconds
  }
}
