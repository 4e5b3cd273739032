internal import FleetAccess
internal import NodeConnections

/// What has become of a node whose switch has failed, according to its last answer.
struct FailedSwitchResult {
  let step: DeploymentStep
  let failure: ReleaseFailure
  let answer: NodeAnswer

  /// Whether the node has one whole release, and is not about to leave it.
  var isFinal: Bool { answer.status?.isInterrupted != true && answer.status?.unconfirmed == nil }

  /// The end of the error, which says whether the node has refused, has rolled back, or runs the failed release.
  var text: String {
    guard let status = answer.status else { return "it is unknown which release it runs" }
    let unchanged = status.release.map { "still runs release \($0.version)" } ?? "has no release"
    if step.action == .upgrade { return "it \(unchanged), and keeps the upgraded packages" }
    if failure.stage == .notActivated, status.release?.id == step.currentRelease?.id {
      let isRefusal = failure.outcome?.refusals.isEmpty == false
      return "it \(isRefusal ? "refused the change" : "did not switch"), and \(unchanged)"
    }
    if step.onlyRestartsUnits { return "it \(unchanged), as a restart has nothing to roll back" }
    guard let active = status.release, active.digest == step.targetDigest else {
      return describeRollback(to: status.release)
    }
    if hasPreviousSecrets { return describeRollback(to: active) + " with its previous secrets" }
    return "it still runs the failed release \(active.version)"
      + (step.isFirstRelease ? ", as it has none to roll back to" : "")
  }

  /// Whether a change of secrets was undone. The release has the same name with the old and the new ones.
  private var hasPreviousSecrets: Bool {
    failure.stage != .confirmed && !step.changedSecrets.isEmpty && !step.isFirstRelease
      && step.changedSecrets.allSatisfy { answer.secrets[$0] == step.answer?.secrets[$0] }
  }

  /// Describes the return to an earlier release, or to none.
  private func describeRollback(to release: NodeStatus.Release?) -> String {
    guard let release else {
      return isFinal
        ? "it rolled back, and has no release" : "it has not finished removing the failed release"
    }
    guard isFinal else { return "it has not finished its return to release \(release.version)" }
    return step.rollbackTarget == nil
      ? "it rolled back to release \(release.version)"
      : "it undid the rollback, and returned to release \(release.version)"
  }
}

extension DeploymentStep {
  /// The end of an error about a node that fails after this step was confirmed.
  var keptReleaseText: String {
    "it does not roll back" + (targetRelease.map { ", and keeps release \($0.version)" } ?? "")
  }
}
