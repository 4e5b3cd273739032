import Bundles
import SecretGeneration
import Digests

/// A bundle in the making: everything a test may want to make wrong.
struct BundleDraft {
  var manifest: BundleManifest
  var blobs: [SHA256Digest: [UInt8]] = [:]
  var ofTrees: [SHA256Digest: [UInt8]] = [:]
  /// The digests of the files of its trees, by path.
  var treeFiles: [String: SHA256Digest] = [:]
  var attestations: [(name: String, bytes: [UInt8])] = []

  /// Adds a file with its blob.
  mutating func add(
    _ path: String, _ text: String, _ fileClass: BundleManifest.FileClass = .configuration,
    mode: UInt16 = 0o644
  ) {
    add(path, Array(text.utf8), fileClass, mode: mode)
  }

  /// Adds a file with its blob.
  mutating func add(
    _ path: String, _ bytes: [UInt8], _ fileClass: BundleManifest.FileClass, mode: UInt16 = 0o644
  ) {
    let digest = SHA256.digest(of: bytes)
    blobs[digest] = bytes
    manifest.files.append(
      BundleManifest.File(
        path: path, fileClass: fileClass, mode: mode, owner: "root", size: bytes.count, digest: digest))
  }

  /// Adds a tree of these texts and links.
  mutating func addTree(_ path: String, _ texts: [String: String], links: [String: String] = [:]) {
    var entries: [(path: String, kind: TreeList.Kind)] = links.map { ($0, .link(target: $1)) }
    for (name, text) in texts {
      let digest = SHA256.digest(of: Array(text.utf8))
      (ofTrees[digest], treeFiles[path + "/" + name]) = (Array(text.utf8), digest)
      entries.append(
        (name, .file(.init(digest: digest, size: text.utf8.count, isExecutable: text.hasPrefix("#!")))))
    }
    guard let list = try? TreeListWriter(entries) else { preconditionFailure("not a tree") }
    addTree(path, parts: list.parts, list.summary)
  }

  /// Adds a tree with these lists, whatever they say.
  mutating func addTree(_ path: String, parts: [[UInt8]], _ summary: TreeList.Summary) {
    let index = parts.flatMap { Array("\(SHA256.digest(of: $0))\n".utf8) }
    for list in parts + [index] { ofTrees[SHA256.digest(of: list)] = list }
    manifest.files.append(.init(tree: summary, at: path, size: index.count, digest: SHA256.digest(of: index)))
  }

  /// The members, signed, in order.
  func members(_ signer: ReleaseSigner, manifest text: [UInt8]? = nil) throws -> [(
    name: String, bytes: [UInt8]
  )] {
    let bytes = try text ?? manifest.encoded()
    // The key is a file; that it cannot be read is told by the reader of such a bundle.
    let signature =
      signer.sign(BundleSignature.message(for: bytes)) ?? [UInt8](repeating: 0, count: 64)
    let line = try BundleSignature(signature, publicKey: signer.publicKey.bytes)
    let head: [(name: String, bytes: [UInt8])] = [
      (BundleFormat.magicName, manifest.magic), (BundleFormat.manifestName, bytes),
      (BundleFormat.signatureName, BundleSignature.file([line])),
    ]
    return head + attestations
      + blobs.sorted { $0.key < $1.key }.map { (BundleLayout.blobName($0.key), $0.value) }
      + ofTrees.sorted { $0.key < $1.key }.map { (BundleLayout.treeName($0.key), $0.value) }
  }

  /// The whole bundle.
  func bytes(_ signer: ReleaseSigner) throws -> [UInt8] { try Self.archive(members(signer)) }

  /// An archive of these members.
  static func archive(_ members: [(name: String, bytes: [UInt8])]) throws -> [UInt8] {
    var bytes: [UInt8] = []
    for member in members {
      bytes += try UstarHeader.encode(name: member.name, size: member.bytes.count)
      bytes += member.bytes + [UInt8](repeating: 0, count: BundleLayout.padding(after: member.bytes.count))
    }
    return bytes + BundleLayout.endMarker
  }
}
