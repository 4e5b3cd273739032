/// A file or directory that may have units for systemd, and that a run of lint has not read.
public struct UnreadPlace: Sendable {
  public let path: String
  /// In the words of lint's last line.
  public let reason: String
  /// Whether lint would have read it if it could.
  public let isFailure: Bool
}

extension LintAnswer {
  public var unread: [UnreadPlace] {
    // Nothing but the lines of a file without a name has been read.
    let unnamed = hosts.filter(\.hasUnknownName).map { LeftOut($0.title, .unnamed) }
    return (leftOut + unnamed).filter { ![.foreign, .embedded].contains($0.reason) }.map {
      UnreadPlace(
        path: $0.path, reason: $0.reason.rawValue, isFailure: [.unreadable, .beyondLimit].contains($0.reason))
    }
  }
}
