public import Digests
public import Host
internal import Synchronization

/// The digests of the large files of boot images. A file that many nodes share is read once.
public final class FileDigests: Sendable {
  private struct Identity: Hashable {
    let inode: UInt64
    let size: Int
    let modified: Int
  }

  private static let chunkSize: Int = 1 << 20

  private let digests: Mutex<[Identity: SHA256Digest]> = .init([:])

  public init() {}

  /// Returns the digest of a file, or of the file that a symbolic link leads to.
  public func digest(ofFileAt path: String) throws(HostError) -> SHA256Digest {
    let reader = try HostReader(path)
    let status = reader.status
    let identity = Identity(inode: status.inode, size: status.size, modified: status.modified)
    if let digest = digests.withLock({ $0[identity] }) { return digest }
    var hash = SHA256()
    while case let bytes = try reader.read(Self.chunkSize), !bytes.isEmpty { hash.update(bytes) }
    let digest = hash.finish()
    digests.withLock { $0[identity] = digest }
    return digest
  }
}
