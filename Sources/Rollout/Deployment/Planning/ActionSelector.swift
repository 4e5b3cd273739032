internal import Bundles
internal import FleetAccess
internal import FleetModel
internal import NodeConnections

/// Decides what one node has to do to reach the goal of a deployment.
struct ActionSelector {
  let node: FleetNode
  /// The node's state, or `nil` if it was not queried or did not answer.
  let answer: NodeAnswer?
  let rollbackTarget: RollbackTarget?
  let options: DeploymentOptions
  /// Whether a service that moves to the node is not ready there yet.
  let isAwaited: Bool

  /// The action, or `nil` if the node needs no change.
  var action: DeploymentStep.Action? {
    switch options.goal {
    case .release: releaseAction ?? rebootAction ?? owedTasksAction
    case .secrets: secretsAction ?? rebootAction
    case .rollback: rollbackTarget.map(DeploymentStep.Action.rollback) ?? rebootAction
    case .upgrade: upgradeAction ?? rebootAction
    case .restart(let services): restartAction(for: services) ?? rebootAction
    }
  }

  /// The paths of the secrets that the action adds or replaces.
  var changedSecrets: [String] {
    guard options.sendsSecrets, let answer else { return [] }
    let paths = node.secrets.changedPaths(given: answer)
    if options.goal == .release || runsBuiltRelease { return paths }
    // The active release does not know the secrets of a later one.
    return paths.filter { answer.secrets[$0] != nil }
  }

  private var status: NodeStatus? { answer?.status }
  private var runsBuiltRelease: Bool { node.release?.isActive(in: status) == true }
  private var isDeployed: Bool { status?.release != nil && answer?.isRemoved == false }

  /// Whether `--restore` may have work on a NixOS node. Only a later stage of planning finds out which data it lacks.
  private var mayRestoreSystem: Bool {
    options.dataChoice == .restore && RestoreHold(of: node.profile) != nil
  }

  private var releaseAction: DeploymentStep.Action? {
    guard runsBuiltRelease, status?.isSettled == true, answer?.isRemoved == false,
      answer?.isBorrowed == false,
      options.overwrittenLinePrefixes(for: node).isEmpty, !isAwaited, !mayRestoreSystem
    else { return .install }
    return changedSecrets.isEmpty ? nil : .secrets
  }

  private var secretsAction: DeploymentStep.Action? {
    let isDue = isDeployed && (!changedSecrets.isEmpty || status?.unconfirmed != nil)
    return answer == nil || isDue ? .secrets : nil
  }

  private var upgradeAction: DeploymentStep.Action? { answer == nil || isDeployed ? .upgrade : nil }

  /// Returns the action that restarts those units of the services that the active release has.
  private func restartAction(for services: Set<Name>) -> DeploymentStep.Action? {
    let units = node.restartedUnits(forServices: services).filter { unit in
      guard let status else { return answer == nil }
      return status.services.contains { $0.unit == unit } || status.idle.contains(unit)
    }
    return units.isEmpty || answer?.isRemoved == true ? nil : .restart(units: units)
  }

  private var rebootAction: DeploymentStep.Action? {
    let isDue =
      options.rebootPolicy == .always || options.rebootPolicy == .needed && answer?.needsReboot == true
    return isDue ? .reboot : nil
  }

  private var owedTasksAction: DeploymentStep.Action? {
    answer?.owesUpdateTasks == true && !node.tasksAfterUpdate.isEmpty ? .tasks : nil
  }
}
