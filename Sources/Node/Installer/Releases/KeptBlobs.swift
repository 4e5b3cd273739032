internal import BundleReading
internal import Bundles
internal import Digests
internal import InstallerCalls

/// The contents that a node has in its releases, and so need not get again.
struct KeptBlobs {
  let tree: NodeTree
  let releases: [InstalledRelease]
  let digests: FileDigestCache
  private var paths: [SHA256Digest: [String]] = [:]

  init(tree: NodeTree, releases: [InstalledRelease], digests: FileDigestCache) {
    (self.tree, self.releases, self.digests) = (tree, releases, digests)
    for release in releases {
      for file in release.manifest.files where file.tree == nil {
        paths[file.digest, default: []].append(NodePaths.stored(file.path, in: release.id))
      }
    }
  }

  /// A file of the node that has this content now. One that was changed or cannot be read does not count.
  func findCopy(of file: BundleManifest.File) -> (path: String, status: NodeStatus)? {
    for path in paths[file.digest] ?? [] {
      if let status = digests.findFile(at: path, withDigest: file.digest, size: file.size, in: tree) {
        return (path, status)
      }
    }
    return nil
  }

  /// An intact list of a tree, and where it is.
  func findList(withDigest digest: SHA256Digest) -> (path: String, bytes: [UInt8])? {
    for release in releases where !release.manifest.trees.isEmpty {
      let path: String = NodePaths.list(digest, in: release.id)
      let bytes: [UInt8]? =
        ignoringIOErrors { () throws(InstallerError) in try tree.read(path, limit: TreeList.indexLimit) }
        ?? nil
      if let bytes, SHA256.digest(of: bytes) == digest { return (path, bytes) }
    }
    return nil
  }

  /// Gives `body` each file that a manifest or an intact list names with one of these contents.
  func forEachFile(
    withDigestIn wanted: Set<SHA256Digest>,
    _ body: (_ path: String, _ digest: SHA256Digest, _ size: Int) -> Void
  ) {
    for release in wanted.isEmpty ? [] : releases {
      for file in release.manifest.files {
        let stored: String = NodePaths.stored(file.path, in: release.id)
        if file.tree == nil, wanted.contains(file.digest) { body(stored, file.digest, file.size) }
        guard file.tree != nil else { continue }
        do throws(InstallerError) {
          try release.trees(in: tree).walk(file) { entry throws(InstallerError) in
            guard case .file(let content) = entry.kind, wanted.contains(content.digest) else { return }
            body(stored + "/" + entry.path, content.digest, content.size)
          }
        } catch {
          // The rest of the tree counts as missing, and is sent again.
          continue
        }
      }
    }
  }

  /// An intact file for each of these contents that the node has.
  func findCopies(of wanted: Set<SHA256Digest>) -> [SHA256Digest: String] {
    var found: [SHA256Digest: String] = [:]
    forEachFile(withDigestIn: wanted) { path, digest, size in
      if found[digest] == nil, digests.findFile(at: path, withDigest: digest, size: size, in: tree) != nil {
        found[digest] = path
      }
    }
    return found
  }

  /// Returns an intact copy of a tree's file. Most are at the same path as in an earlier release.
  func requireCopy(of content: TreeList.Content, expectedAt path: String) throws(InstallerError) -> String {
    let unmoved = releases.map { NodePaths.stored(path, in: $0.id) }.first {
      digests.findFile(at: $0, withDigest: content.digest, size: content.size, in: tree) != nil
    }
    guard let copy = unmoved ?? findCopies(of: [content.digest])[content.digest] else {
      throw Self.missingFileError(for: path)
    }
    return copy
  }

  static func missingFileError(for path: String) -> InstallerError {
    InstallerError(
      .digest, "the bundle leaves this file out, and the node has no intact copy", subject: path,
      help: "use the whole bundle")
  }
}
