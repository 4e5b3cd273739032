public import Diagnostics
public import Digests

/// What kind of file an artifact is: the word that stands in `manifest.json`.
public enum ArtifactKind: String, CaseIterable, Sendable {
  case bundle, certificate, cmdline, configuration, disk, environment, graph, image, install, ipxe
  case launch, manifest, nix, payload, report, runbook, secret, signature, unit
}

/// One file that a build writes.
public struct Artifact: Sendable {
  /// Where its bytes are.
  public enum Content: Sendable {
    /// Here.
    case bytes([UInt8])
    /// In a file of the fleet folder, whose digest was checked when profiles were loaded.
    case file(path: String, digest: SHA256Digest, size: Int)
    /// In a file on the output's file system, whose digest has been verified. The artifact is another name of that file.
    case hardLink(path: String, digest: SHA256Digest, size: Int)
    /// In the secret store. It is left out unless the build puts the bytes in its place.
    case secret
    /// A symbolic link to this target.
    case link(target: String)
    /// An archive that is put together while it is staged: pieces, one after the other.
    case concatenation([Piece])
  }

  /// A piece of a concatenation.
  public enum Piece: Sendable {
    /// These bytes.
    case bytes([UInt8])
    /// A file's bytes, then zeros up to a multiple of 512 (ustar).
    case padded(path: String, digest: SHA256Digest, size: Int)
    /// The zstd frame of the file with this digest, so many bytes, then zeros up to a multiple of 512. It was made
    /// when its size was asked for.
    case frame(of: SHA256Digest, size: Int)
    case run(Run)
  }

  /// Pieces that are too many to be held, and that many archives share.
  public struct Run: Sendable {
    /// Two runs with the same one have the same bytes.
    public let identity: SHA256Digest
    public let count: Int
    public let pieces: @Sendable (Int) -> [Piece]

    public init(identity: SHA256Digest, count: Int, pieces: @escaping @Sendable (Int) -> [Piece]) {
      (self.identity, self.count, self.pieces) = (identity, count, pieces)
    }
  }

  /// Relative to the node's folder, or to the fleet's for what belongs to no node.
  public var path: ArtifactPath
  /// Permission bits.
  public var mode: UInt16
  /// What kind of file it is.
  public var kind: ArtifactKind
  /// Its bytes.
  public var content: Content
  /// Why it is there.
  public var origin: Origin

  /// Makes an artifact; mode 0644 unless said otherwise.
  public init(
    _ path: ArtifactPath, mode: UInt16 = 0o644, kind: ArtifactKind, content: Content,
    origin: Origin
  ) {
    self.path = path
    self.mode = mode
    self.kind = kind
    self.content = content
    self.origin = origin
  }
}

/// The files of one node or of the fleet, each path once, in order of path.
public struct ArtifactTree: Sendable {
  /// In order of path.
  public private(set) var artifacts: [Artifact] = []

  /// Makes an empty tree.
  public init() {}

  /// The same tree with the bytes of those secrets that are to be written.
  public func filled(with secrets: [ArtifactPath: [UInt8]]) -> ArtifactTree {
    var tree = self
    for (index, artifact) in artifacts.enumerated() {
      guard case .secret = artifact.content, let bytes = secrets[artifact.path] else { continue }
      tree.artifacts[index].content = .bytes(bytes)
    }
    return tree
  }

  /// Makes a tree; of two artifacts with one path the first stays, and the path is returned among
  /// `collisions`, as is a path that is another's folder.
  public init(_ unsorted: [Artifact], collisions: inout [ArtifactPath]) {
    var taken = Set<String>()
    // Nothing between two files of one directory can have taken it.
    var free: Substring = ""
    let paths = unsorted.map(\.path.description)
    for index in paths.indices.sorted(by: { paths[$0] < paths[$1] }) {
      let (artifact, path) = (unsorted[index], paths[index])
      let folder = path[..<(path.utf8.lastIndex(of: 47) ?? path.startIndex)]
      let isFree =
        folder.utf8.elementsEqual(free.utf8)
        || !path.utf8.indices.contains { path.utf8[$0] == 47 && taken.contains(String(path[..<$0])) }
      if isFree { free = folder }
      if !isFree || !taken.insert(path).inserted {
        collisions.append(artifact.path)
      } else {
        artifacts.append(artifact)
      }
    }
  }
}
