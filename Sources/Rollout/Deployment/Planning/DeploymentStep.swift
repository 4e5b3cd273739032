internal import FleetModel
internal import NodeConnections

/// What happens to one node.
struct DeploymentStep: Sendable {
  enum Action: Hashable, Sendable {
    /// It gets the release that was built.
    case install
    /// It keeps its release, and gets other secrets.
    case secrets
    /// It returns to this release.
    case rollback(to: String)
    /// It only reboots.
    case reboot
  }

  let node: DeploymentNode
  let action: Action
  /// `nil` if the node was not asked, or did not answer.
  let answer: NodeAnswer?
  /// Paths of the secrets that change.
  let secrets: [String]
  /// What the node said of the release.
  var preview: NodePreview?

  /// `nil` for a node that is as it should be.
  ///
  /// - Parameter earlier: What the last rollout did to the node.
  init?(_ node: DeploymentNode, _ answer: NodeAnswer?, earlier: RunRecord.Node?, _ choices: DeploymentChoices)
  {
    let status = answer?.status
    var secrets = answer.map(node.secrets.changed) ?? []
    let action: Action?
    switch choices.goal {
    case .release:
      let isCurrent =
        node.release?.isActive(in: status) == true && status?.isSettled == true && answer?.isRemoved == false
      action = !isCurrent ? .install : secrets.isEmpty ? nil : .secrets
    case .secrets:
      // The active release does not know the secrets of a later one.
      if node.release?.isActive(in: status) != true { secrets.removeAll { answer?.secrets[$0] == nil } }
      let isDue =
        status?.release != nil && answer?.isRemoved == false
        && (!secrets.isEmpty || status?.unconfirmed != nil)
      action = answer == nil || isDue ? .secrets : nil
    case .rollback:
      secrets = []
      let isOurs = earlier.map { answer == nil || status?.release?.digest == $0.digest } ?? false
      action = isOurs ? earlier?.former.map(Action.rollback) : nil
    }
    let reboots = choices.reboot == .always || choices.reboot == .needed && answer?.needsReboot == true
    guard let action = action ?? (reboots ? .reboot : nil) else { return nil }
    (self.node, self.action, self.answer, self.secrets) = (node, action, answer, secrets)
  }

  /// The release that the node has.
  var former: NodeStatus.Release? { answer?.status?.release }

  /// The release that it has afterwards, as a digest or a store path.
  var target: String {
    switch action {
    case .install: node.release?.digest ?? ""
    case .secrets, .reboot: former?.digest ?? ""
    case .rollback(let release): release
    }
  }

  var sendsSecrets: Bool { action == .install || action == .secrets }

  /// Whether the node runs nothing that it could return to.
  var isFirst: Bool { answer != nil && former == nil || answer?.isRemoved == true }

  /// Services that may restart, as far as the node can tell beforehand.
  var restarts: [String] {
    Set((preview?.restarts ?? []) + (isFirst ? [] : node.readers(of: secrets))).sorted()
  }
}
