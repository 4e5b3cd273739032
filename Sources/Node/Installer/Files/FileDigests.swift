internal import Digests
internal import InstallerCalls

/// The digests of the files that a run has read. Releases share files through hard links, and several rules ask about each.
final class FileDigestCache {
  private struct Known {
    let device: UInt64
    let size: Int
    let modified: Int
    let digest: SHA256Digest
  }

  /// By inode.
  private var known: [UInt64: Known] = [:]
  /// Making one takes longer than hashing most files.
  private var buffer: [UInt8] = []

  /// - Parameter status: Of the file at that path.
  func digest(
    of path: String, status: NodeStatus, in tree: NodeTree
  ) throws(InstallerError) -> SHA256Digest {
    if let file = known[status.inode],
      (file.device, file.size, file.modified) == (status.device, status.size, status.modified)
    {
      return file.digest
    }
    let digest: SHA256Digest = try tree.withFile(path) { file throws(InstallerError) in
      try hashFile(file, path: path, expectedSize: status.size, in: tree)
    }
    if status.inode != 0 {
      known[status.inode] = Known(
        device: status.device, size: status.size, modified: status.modified, digest: digest)
    }
    return digest
  }

  /// The status of a file that has this content.
  func findFile(at path: String, withDigest digest: SHA256Digest, size: Int, in tree: NodeTree) -> NodeStatus?
  {
    ignoringIOErrors { () throws(InstallerError) -> NodeStatus? in
      guard let status = try tree.status(path), status.kind == .file, status.size == size else { return nil }
      return try self.digest(of: path, status: status, in: tree) == digest ? status : nil
    } ?? nil
  }

  /// Reads an open file that should have so many bytes, whatever is known of it.
  func hashFile(
    _ file: Int32, path: String, expectedSize size: Int, in tree: NodeTree
  ) throws(InstallerError) -> SHA256Digest {
    if buffer.isEmpty { buffer = NodeTree.makeReadBuffer() }
    var hash: SHA256 = SHA256()
    var offset: Int = 0
    while true {
      let count: Int = try tree.fill(&buffer, from: file, at: offset, path)
      unsafe buffer.withUnsafeBytes { unsafe hash.update(UnsafeRawBufferPointer(rebasing: $0[..<count])) }
      offset += count
      // Less than was asked for, and nothing is missing: there is no more.
      if count == 0 || offset >= size && count < buffer.count { return hash.finish() }
    }
  }
}

extension NodeTree {
  /// What files are read through.
  static func makeReadBuffer() -> [UInt8] { [UInt8](repeating: 0, count: 1 << 17) }

  /// Gives `body` the content of a file, piece by piece.
  func readChunks(of path: String, body: ([UInt8]) throws(InstallerError) -> Void) throws(InstallerError) {
    try withFile(path) { file throws(InstallerError) in
      var (buffer, offset): ([UInt8], Int) = (Self.makeReadBuffer(), 0)
      while case let count = try fill(&buffer, from: file, at: offset, path), count > 0 {
        try body(Array(buffer.prefix(count)))
        offset += count
      }
    }
  }
}
