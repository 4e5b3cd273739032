internal import BundleReading
internal import Bundles
internal import Digests
internal import InstallerCalls

/// The contents that a node has in its releases, and so need not get again.
struct KeptBlobs {
  private let tree: NodeTree
  private var paths: [SHA256Digest: [String]] = [:]
  private var buffer = Staging.buffer()

  init(_ tree: NodeTree, in releases: [InstalledRelease]) {
    self.tree = tree
    for release in releases {
      for file in release.manifest.files {
        paths[file.digest, default: []].append(Places.stored(file.path, in: release.id))
      }
    }
  }

  /// A file of the node that has this content now. One that was changed or cannot be read does not count.
  mutating func path(of file: BundleManifest.File) -> String? {
    for path in paths[file.digest] ?? [] {
      let digest = lenient { () throws(NodeFailure) -> SHA256Digest? in
        guard let status = try tree.status(path), status.kind == .file, status.size == file.size else {
          return nil
        }
        return try tree.withFile(path) { descriptor throws(NodeFailure) in
          try Staging.digest(of: descriptor, tree, path, size: file.size, through: &buffer)
        }
      }
      if digest == file.digest { return path }
    }
    return nil
  }
}

extension Session {
  /// Without an unconfirmed release, which may be gone by the time that its files are needed.
  private func keptBlobs() throws(Refusal) -> KeptBlobs {
    let unconfirmed = try asRefusal { () throws(NodeFailure) in try Confirmation.pending(tree) }
    return KeptBlobs(tree, in: try releases().filter { $0.id != unconfirmed?.release })
  }

  /// Digests of the blobs that a partial bundle has to bring, in order.
  func missingBlobs(of manifest: BundleManifest) throws(Refusal) -> [String] {
    var kept = try keptBlobs()
    var seen = Set<SHA256Digest>()
    var missing: [String] = []
    for file in manifest.files where seen.insert(file.digest).inserted && kept.path(of: file) == nil {
      missing.append(file.digest.description)
    }
    return missing.sorted()
  }

  /// Gives a partial bundle the blobs that it leaves out.
  func fill(_ bundle: OpenBundle) throws(Refusal) {
    guard !bundle.leftOut.isEmpty else { return }
    var kept = try keptBlobs()
    for file in bundle.leftOut {
      guard let path = kept.path(of: file) else {
        throw Refusal(
          .digest, "the bundle leaves this file out, and the node has no intact copy", subject: file.path,
          help: "use the whole bundle")
      }
      bundle.take(file.digest, from: path, in: tree)
    }
  }
}
