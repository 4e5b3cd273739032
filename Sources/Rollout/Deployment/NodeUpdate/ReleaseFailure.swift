internal import NodeConnections

/// The reason why a node does not keep its new release.
struct ReleaseFailure: Sendable {
  let reason: String
  /// The outcome of the command that has failed, if there was one.
  private(set) var outcome: NodeShell.Outcome?
  /// The state of the switch, if that is what failed. The node has then rolled back already.
  private(set) var failedSwitch: SwitchState?

  init(reason: String) {
    self.reason = reason
  }

  init(outcome: NodeShell.Outcome, failedSwitch: SwitchState? = nil) {
    reason = outcome.message
    self.outcome = outcome
    self.failedSwitch = failedSwitch
  }
}
