internal import Digests
internal import InstallerCalls

/// Hashes files, and remembers their digests for the rest of the run.
///
/// Releases share files through hard links, and several rules ask about each file.
final class FileDigestCache {
  private struct Entry {
    let device: UInt64
    let size: Int
    let modified: Int
    let digest: SHA256Digest
  }

  private var entriesByInode: [UInt64: Entry] = [:]
  /// The buffer for all reads, because allocating one takes longer than hashing most files.
  private var buffer: [UInt8] = []

  /// Returns the digest of a file, from the cache if the file's status shows that it is unchanged.
  func digest(of path: String, status: NodeStatus, in tree: NodeTree) throws(InstallerError) -> SHA256Digest {
    if let entry = entriesByInode[status.inode],
      entry.device == status.device, entry.size == status.size, entry.modified == status.modified
    {
      return entry.digest
    }
    let digest = try tree.withFile(path) { file throws(InstallerError) in
      try hashFile(file, path: path, expectedSize: status.size, in: tree)
    }
    remember(digest, for: status)
    return digest
  }

  /// Records the digest of the file with this status, so that the file is not read while its status stays the same.
  func remember(_ digest: SHA256Digest, for status: NodeStatus) {
    guard status.inode != 0 else { return }
    entriesByInode[status.inode] = Entry(
      device: status.device, size: status.size, modified: status.modified, digest: digest)
  }

  /// Returns the status of the file at a path, or `nil` unless it is readable and has this digest and size.
  func findFile(
    at path: String, withDigest digest: SHA256Digest, size: Int, in tree: NodeTree
  ) -> NodeStatus? {
    ignoringIOErrors { () throws(InstallerError) -> NodeStatus? in
      guard let status = try tree.status(path), status.kind == .file, status.size == size else { return nil }
      return try self.digest(of: path, status: status, in: tree) == digest ? status : nil
    } ?? nil
  }

  /// Reads an open file to its end and returns its digest, bypassing the cache. The path is for error messages.
  func hashFile(
    _ file: Int32, path: String, expectedSize: Int, in tree: NodeTree
  ) throws(InstallerError) -> SHA256Digest {
    if buffer.isEmpty { buffer = NodeTree.makeReadBuffer() }
    var hash = SHA256()
    var offset = 0
    while true {
      let count = try tree.fill(&buffer, from: file, at: offset, path)
      unsafe buffer.withUnsafeBytes { unsafe hash.update(UnsafeRawBufferPointer(rebasing: $0[..<count])) }
      offset += count
      // A short read that reaches the expected size is the last one.
      if count == 0 || (offset >= expectedSize && count < buffer.count) { return hash.finish() }
    }
  }
}
