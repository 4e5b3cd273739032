internal import Artifacts
internal import Compression
internal import Digests
internal import Host

/// Where the bytes of artifacts come from.
public struct ArtifactSources: Sendable {
  /// The fleet's profiles, which files of artifacts are relative to: `profiles/FLEET`.
  public let profiles: String
  /// The fleet's payloads, compressed.
  public let frames: PayloadFrames

  /// Makes the sources of a fleet.
  ///
  /// - Parameters:
  ///   - profiles: `profiles/FLEET`.
  ///   - scratch: A folder on a disk with room for the payloads' frames. Nothing is left in it.
  ///   - threads: How many compress at once.
  public init(profiles: String, scratch: String, threads: Int) {
    self.profiles = profiles
    frames = PayloadFrames(profiles: profiles, scratch: scratch, threads: threads)
  }

  /// The path of a file of the fleet folder.
  func path(of file: String) -> String { Self.path(of: file, in: profiles) }

  static func path(of file: String, in profiles: String) -> String {
    file.utf8.first == UInt8(ascii: "/") ? file : profiles + "/" + file
  }
}

/// The bytes of an artifact that is too large to be held: pieces that are read as they are needed.
struct PieceStream {
  /// How much is held at once, in bytes.
  static let chunk = 1 << 20
  /// A block of ustar, in bytes.
  private static let block = 512

  let pieces: [Artifact.Piece]
  /// Whether files are filled up with zeros to whole blocks.
  let isPadded: Bool
  let sources: ArtifactSources

  /// Hands over all bytes in order, as long as `body` wants more; says whether it wanted all of them.
  /// A file that is not what its digest says is an error, thrown before the last of its bytes counts.
  func read(_ body: ([UInt8]) throws(StagingError) -> Bool) throws(StagingError) -> Bool {
    // The headers and files of a tree would each be a write of their own.
    var gathered: [UInt8] = []
    let isWanted: Bool = try read(pieces) { bytes throws(StagingError) in
      if gathered.isEmpty, bytes.count == Self.chunk { return try body(bytes) }
      gathered += bytes
      guard gathered.count >= Self.chunk || bytes.count == Self.chunk else { return true }
      defer { gathered.removeAll(keepingCapacity: true) }
      return try body(gathered)
    }
    return isWanted && !gathered.isEmpty ? try body(gathered) : isWanted
  }

  /// Stands for all bytes, and takes reading none of the files.
  private var identity: SHA256Digest {
    var hash: SHA256 = SHA256()
    for piece in pieces {
      switch piece {
      case .bytes(let bytes): hash.update(Array("bytes \(bytes.count)\n".utf8) + bytes)
      case .padded(_, let digest, _): hash.update(Array("file \(digest) \(isPadded)\n".utf8))
      case .frame(let digest, let size):
        hash.update(Array("frame \(digest) \(size) \(ZstdFrame.libraryVersion)\n".utf8))
      case .run(let run): hash.update(Array("run \(run.identity)\n".utf8))
      }
    }
    return hash.finish()
  }

  /// Lets a later build know a large file without reading it, for as long as nobody writes to it.
  func mark(_ file: borrowing HostWriter, size: Int, digest: SHA256Digest) throws(HostError) {
    if size > Self.chunk { try file.note("\(identity) \(digest)") }
  }

  /// The digest of a file that was marked as having these bytes.
  private func digest(ofMarked file: borrowing HostReader) -> SHA256Digest? {
    guard file.status.size > Self.chunk, let words = file.note?.split(separator: " "), words.count == 2,
      words[0] == identity.description
    else { return nil }
    return SHA256Digest(String(words[1]))
  }

  private func read(
    _ pieces: [Artifact.Piece], _ body: ([UInt8]) throws(StagingError) -> Bool
  ) throws(StagingError) -> Bool {
    for piece in pieces {
      switch piece {
      case .bytes(let bytes):
        guard try body(bytes) else { return false }
      case .padded(let path, let digest, let size):
        guard try read(path: sources.path(of: path), digest: digest, size: size, body) else { return false }
      case .frame(let digest, let size):
        guard try sources.frames.read(digest, body), try pad(size, body) else { return false }
      case .run(let run):
        for index in 0..<run.count where try !read(run.pieces(index), body) { return false }
      }
    }
    return true
  }

  private func read(
    path: String, digest: SHA256Digest, size: Int, _ body: ([UInt8]) throws(StagingError) -> Bool
  ) throws(StagingError) -> Bool {
    let reader = try StagingError.host { () throws(HostError) in try HostReader(path) }
    guard reader.status.size == size else { throw .changed(path: path) }
    var check = DigestCheck(of: reader, expecting: digest)
    var left = size
    while left > 0 {
      let wanted = min(left, Self.chunk)
      let bytes = try StagingError.host { () throws(HostError) in try reader.read(wanted) }
      // Shorter than it was a moment ago.
      guard bytes.count == wanted else { throw .changed(path: path) }
      check.update(bytes)
      left -= wanted
      guard try body(bytes) else { return false }
    }
    try check.finish()
    return try pad(size, body)
  }

  private func pad(
    _ size: Int, _ body: ([UInt8]) throws(StagingError) -> Bool
  ) throws(StagingError) -> Bool {
    let rest = size % Self.block
    return isPadded && rest != 0 ? try body([UInt8](repeating: 0, count: Self.block - rest)) : true
  }

  /// The digest of a file, if it has just these bytes.
  func digest(ofFile file: borrowing HostReader) throws(StagingError) -> SHA256Digest? {
    if let digest = digest(ofMarked: file) { return digest }
    var hash = SHA256()
    var size = 0
    let isEqual = try read { bytes throws(StagingError) in
      size += bytes.count
      hash.update(bytes)
      return try StagingError.host { () throws(HostError) in try file.read(bytes.count) } == bytes
    }
    return isEqual && size == file.status.size ? hash.finish() : nil
  }
}

extension PieceStream {
  /// Fails for content that is not copied from files.
  init?(_ content: Artifact.Content, sources: ArtifactSources) {
    switch content {
    case .file(let path, let digest, let size):
      self.init(pieces: [.padded(path: path, digest: digest, size: size)], isPadded: false, sources: sources)
    case .concatenation(let pieces):
      self.init(pieces: pieces, isPadded: true, sources: sources)
    case .bytes, .hardLink, .secret, .link:
      return nil
    }
  }
}
