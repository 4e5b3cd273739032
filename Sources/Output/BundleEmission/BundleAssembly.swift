import Artifacts
import Bundles
import Digests

/// Puts the pieces of a bundle in their one order. Payloads stay files until the bundle is staged:
/// a fleet's programs are never in memory.
struct BundleAssembly {
  private var pieces: [Artifact.Piece] = []
  /// Headers and small members, gathered until a payload comes between.
  private var bytes: [UInt8] = []

  /// Adds all members.
  mutating func add(
    magic: [UInt8], manifest: [UInt8], signature: [UInt8]?, attestations: [(name: String, bytes: [UInt8])],
    files: [BundleFile], frames: [SHA256Digest: Int]
  ) throws(BundleError) {
    var members: [String: BundleFile.Content] = [
      BundleFormat.magicName: .bytes(magic),
      BundleFormat.manifestName: .bytes(manifest),
    ]
    if let signature { members[BundleFormat.signatureName] = .bytes(signature) }
    for attestation in attestations { members[attestation.name] = .bytes(attestation.bytes) }
    for file in files where frames[file.digest] == nil {
      members[BundleLayout.blobName(file.digest)] = file.content
    }
    let packed = Dictionary(uniqueKeysWithValues: frames.map { (BundleLayout.blobName($0), ($0, $1)) })
    let names = BundleLayout.names(
      isSigned: signature != nil, attestations: attestations.map(\.name), blobs: files.map(\.digest))
    for name in names {
      if let (digest, size) = packed[name] {
        try add(name, .frame(of: digest, size: size), size: size)
      } else if let content = members[name] {
        try add(name, content)
      }
    }
  }

  /// The pieces, with the trees and the end marker.
  mutating func finish(with trees: BundleTrees?) -> [Artifact.Piece] {
    if let trees {
      pieces += [.bytes(bytes), trees.piece]
      bytes = []
    }
    bytes += BundleLayout.endMarker
    pieces.append(.bytes(bytes))
    bytes = []
    return pieces
  }

  private mutating func add(_ name: String, _ content: BundleFile.Content) throws(BundleError) {
    switch content {
    case .bytes(let content):
      bytes += try UstarHeader.encode(name: name, size: content.count)
      bytes += content
      bytes += [UInt8](repeating: 0, count: BundleLayout.padding(after: content.count))
    case .file(let path, let digest, let size):
      try add(name, .padded(path: path, digest: digest, size: size), size: size)
    }
  }

  private mutating func add(_ name: String, _ piece: Artifact.Piece, size: Int) throws(BundleError) {
    bytes += try UstarHeader.encode(name: name, size: size)
    pieces += [.bytes(bytes), piece]
    bytes = []
  }
}
