public import Digests
internal import Synchronization

/// The large files that this process has hashed. One whose status is still the same need not be hashed again.
public enum VerifiedFiles {
  /// The size up to which a file is simply hashed again.
  private static let smallFileSize: Int = 1 << 20
  private static let statuses: Mutex<[SHA256Digest: FileStatus]> = .init([:])

  /// Records the digest of a file, with the status that it had before it was read.
  public static func record(_ digest: SHA256Digest, for status: FileStatus) {
    if status.size > smallFileSize { statuses.withLock { $0[digest] = status } }
  }

  /// Returns whether the file with this status is known to have the digest.
  public static func contains(_ status: FileStatus, with digest: SHA256Digest) -> Bool {
    statuses.withLock { $0[digest] == status }
  }
}
