internal import Encodings
public import NodeConnections

extension NodeChange.Commit {
  /// As `git describe --always --dirty` would name it.
  public var text: String { id.prefix(12) + (isDirty ? "-dirty" : "") }

  /// Whether a word is that name, with any number of digits.
  public func matches(name word: String) -> Bool {
    word.hasSuffix("-dirty") == isDirty && id.hasPrefix(word.prefix { $0 != "-" })
  }
}

extension NodeChange {
  public var date: String { Timestamp(secondsSince1970: time).text }

  /// `by ci@runner at 2026-01-05T10:00:00Z`.
  public var author: String { terminalSafe("by \(run.operatorName) at \(date)") }

  /// `deployed by ci@runner at 2026-01-05T10:00:00Z, commit 3f2a9c81d07e`.
  public var attribution: String {
    (action == .rollback ? "restored " : "deployed ") + author
      + terminalSafe(commit.map { ", commit \($0.text)" } ?? "")
  }
}

extension NodeChange.Result {
  public var text: String {
    switch self {
    case .notStarted: "not started"
    case .inProgress: "in progress"
    case .done: "done"
    case .failed: "failed"
    case .wentBack: "rolled back automatically"
    }
  }
}

extension NodeHistory {
  /// A release's version. A system of the user's flake has only a hash, so its commit follows.
  public func label(of release: NodeStatus.Release) -> String {
    guard release.sequence == nil else { return release.version }
    guard let change = deployment(of: release) else { return "\(release.version) (no rollout recorded)" }
    return release.version + (change.commit.map { " (commit \($0.text))" } ?? "")
  }
}
