public import Digests
public import Host

/// A file of this host that a machine gets, and checks.
public struct CheckedFile: Sendable {
  /// On the machine.
  public let name: String
  public let path: String
  public let digest: SHA256Digest
  public let size: Int

  /// Reads it once, and keeps none of it in memory.
  public init(_ name: String, at path: String) throws(HostError) {
    let reader = try HostReader(path)
    var hash = SHA256()
    var size: Int = 0
    while case let piece = try reader.read(1 << 20), !piece.isEmpty {
      hash.update(piece)
      size += piece.count
    }
    (self.name, self.path, self.size) = (name, path, size)
    digest = hash.finish()
  }

  /// Writes it.
  public init(_ name: String, _ bytes: [UInt8], in directory: String) throws(HostError) {
    (self.name, path, digest, size) = (name, directory + "/" + name, SHA256.digest(of: bytes), bytes.count)
    try HostFile.write(bytes, to: path, mode: 0o644)
  }
}
