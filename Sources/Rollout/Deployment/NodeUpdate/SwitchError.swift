internal import Diagnostics
internal import NodeConnections

/// The reason why a switch has stopped.
enum SwitchError: Error {
  /// The new release has failed, so the node must roll back.
  case releaseFailed(ReleaseFailure)
  /// The node is unreachable or held by another run, so this run can only report these errors.
  case nodeUnavailable(Report)

  /// Returns the error for a release that has failed for this reason.
  static func failed(_ reason: String, stage: ReleaseFailure.Stage = .activated) -> SwitchError {
    .releaseFailed(ReleaseFailure(reason: reason, stage: stage))
  }
}
