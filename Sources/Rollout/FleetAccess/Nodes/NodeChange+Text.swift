internal import Encodings
public import NodeConnections

extension NodeChange.Commit {
  /// The commit's short name, as `git describe --always --dirty` would print it.
  public var text: String { id.prefix(12) + (isDirty ? "-dirty" : "") }

  /// Returns whether `name` is an abbreviation of this commit, with `-dirty` exactly if the commit is dirty.
  ///
  /// A number of fewer than four digits is only a version. Otherwise `3` would name one commit in sixteen.
  public func matches(name: String) -> Bool {
    let digits = name.prefix { $0 != "-" }
    let isShortNumber = digits.count < 4 && digits.allSatisfy(\.isNumber)
    return !isShortNumber && id.hasPrefix(digits) && name.hasSuffix("-dirty") == isDirty
  }
}

extension NodeChange {
  /// The time of the change, such as `2026-01-05T10:00:00Z`.
  public var date: String { Timestamp(secondsSince1970: time).text }

  /// A phrase with the operator and the time, such as `by ci@runner at 2026-01-05T10:00:00Z`.
  public var author: String { terminalSafe("by \(run.operatorName) at \(date)") }

  /// A phrase with the origin of the change, such as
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
  /// Returns a release's version for display. A system of the user's flake has only a hash, so its commit
  /// is appended.
  public func label(of release: NodeStatus.Release) -> String {
    guard release.sequence == nil else { return release.version }
    guard let change = deployment(of: release) else { return "\(release.version) (no rollout recorded)" }
    return release.version + (change.commit.map { " (commit \($0.text))" } ?? "")
  }
}
