/// How far Debian's installer is, as `imagegen-stage` says it.
public enum InstallStage: String, Sendable {
  case downloading, claimed, partitioned, copied, installed, failed, expired
  /// For the passphrases of its disks.
  case waiting

  /// Whether the former system is gone, and the new one is not whole.
  public var isWriting: Bool { [.claimed, .partitioned, .copied].contains(self) }
}
