internal import BundleReading
internal import Bundles
internal import Digests
internal import InstallerCalls

/// Finds file contents that the node already has in its releases, and so does not need to receive again.
struct KeptBlobs {
  let tree: NodeTree
  let releases: [InstalledRelease]
  let digests: FileDigestCache
  /// The stored paths of the files that are not in trees, by the digest that their manifests give.
  private var storedPaths: [SHA256Digest: [String]] = [:]

  init(tree: NodeTree, releases: [InstalledRelease], digests: FileDigestCache) {
    self.tree = tree
    self.releases = releases
    self.digests = digests
    for release in releases {
      for file in release.manifest.files where file.tree == nil {
        storedPaths[file.digest, default: []].append(NodePaths.stored(file.path, in: release.id))
      }
    }
  }

  /// Returns the error for a file that neither a partial bundle nor the node has.
  static func missingFileError(for path: String) -> InstallerError {
    InstallerError(
      .digest, "the bundle leaves this file out, and the node has no intact copy", subject: path,
      help: "use the whole bundle")
  }

  /// Returns a stored file with the same content, or `nil` if there is none that is intact and readable.
  func findCopy(of file: BundleManifest.File) -> (path: String, status: NodeStatus)? {
    for path in storedPaths[file.digest] ?? [] {
      if let status = digests.findFile(at: path, withDigest: file.digest, size: file.size, in: tree) {
        return (path, status)
      }
    }
    return nil
  }

  /// Returns the path and content of a shipped directory's file list, or `nil` if no release has an intact copy.
  func findList(withDigest digest: SHA256Digest) -> (path: String, bytes: [UInt8])? {
    for release in releases where !release.manifest.trees.isEmpty {
      let path = NodePaths.list(digest, in: release.id)
      if let bytes = tree.readIfPossible(path, limit: TreeList.indexLimit), SHA256.digest(of: bytes) == digest
      {
        return (path, bytes)
      }
    }
    return nil
  }

  /// Calls `body` for each stored file to which a manifest or an intact list gives one of the digests.
  ///
  /// The files themselves are not read, so they may be damaged.
  func forEachFile(
    withDigestIn wanted: Set<SHA256Digest>,
    _ body: (_ path: String, _ digest: SHA256Digest, _ size: Int) -> Void
  ) {
    guard !wanted.isEmpty else { return }
    for release in releases {
      for file in release.manifest.files {
        let storedPath = NodePaths.stored(file.path, in: release.id)
        guard file.tree != nil else {
          if wanted.contains(file.digest) { body(storedPath, file.digest, file.size) }
          continue
        }
        do throws(InstallerError) {
          try release.trees(in: tree).walk(file) { entry throws(InstallerError) in
            guard case .file(let content) = entry.kind, wanted.contains(content.digest) else { return }
            body(storedPath + "/" + entry.path, content.digest, content.size)
          }
        } catch {
          // The rest of the tree counts as missing, and is sent again.
          continue
        }
      }
    }
  }

  /// Returns the path of an intact stored file for each digest. Digests without such a file are left out.
  func findCopies(of wanted: Set<SHA256Digest>) -> [SHA256Digest: String] {
    var copies: [SHA256Digest: String] = [:]
    forEachFile(withDigestIn: wanted) { path, digest, size in
      if copies[digest] == nil, digests.findFile(at: path, withDigest: digest, size: size, in: tree) != nil {
        copies[digest] = path
      }
    }
    return copies
  }

  /// Returns the path of an intact file with this content in any kept release, and throws if there is none.
  ///
  /// It tries the given path in each release first, because most files do not move.
  func requireCopy(of content: TreeList.Content, expectedAt path: String) throws(InstallerError) -> String {
    let unmovedCopy = releases.map { NodePaths.stored(path, in: $0.id) }.first { storedPath in
      digests.findFile(at: storedPath, withDigest: content.digest, size: content.size, in: tree) != nil
    }
    guard let copy = unmovedCopy ?? findCopies(of: [content.digest])[content.digest] else {
      throw Self.missingFileError(for: path)
    }
    return copy
  }
}
