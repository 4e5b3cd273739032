internal import Bundles

/// Why a node that answers cannot tell its state.
public struct NodeFault: Hashable, Sendable {
  /// What has failed.
  public enum Part: Hashable, Sendable {
    /// The node's own installer. A newer one may do better.
    case installer
    /// The files that describe the active release.
    case release
    /// Anything that no rollout replaces.
    case machine
  }

  public let part: Part
  public let reason: String

  init(_ part: Part, _ reason: String) { (self.part, self.reason) = (part, reason) }

  /// Reads what describe-node.sh prints of an installer without an answer; no lines if the node has none.
  init(log lines: [String], isBorrowed: Bool) {
    let outcome: NodeShell.Outcome = NodeShell.Outcome(status: 1, log: lines.map { Array($0.utf8) })
    let isDamaged: Bool = outcome.refusals.contains { $0.rule == .edit }
    self.init(
      isDamaged ? .release : isBorrowed ? .machine : .installer,
      lines.isEmpty
        ? "it has a release, but no imagegen-install" : "imagegen-install fails: " + outcome.message)
  }
}
