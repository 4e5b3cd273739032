internal import NodeConnections

/// The reason why a node does not keep its new release.
struct ReleaseFailure: Sendable {
  /// How far the new release has come.
  enum Stage: Sendable {
    case notActivated
    case activated
    /// The node no longer rolls back by itself.
    case confirmed
  }

  let reason: String
  var stage: Stage
  /// The next step, if the reason itself determines it.
  let help: String?
  /// The outcome of the command that has failed, if there was one.
  private(set) var outcome: NodeShell.Outcome?
  /// The state of the switch, if that is what failed. The node has then rolled back already.
  private(set) var failedSwitch: SwitchState?

  init(reason: String, stage: Stage = .activated, help: String? = nil) {
    self.reason = reason
    self.help = help
    self.stage = stage
  }

  init(outcome: NodeShell.Outcome, failedSwitch: SwitchState? = nil, stage: Stage = .activated) {
    self.init(reason: outcome.message, stage: stage)
    self.outcome = outcome
    self.failedSwitch = failedSwitch
  }
}
