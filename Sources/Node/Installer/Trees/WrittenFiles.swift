internal import Bundles
internal import Digests
internal import InstallerCalls

/// What tasks, services and operators have written into the trees of a release. Its links lead such files into its own
/// directory, although they are the host's.
struct WrittenFiles {
  let tree: NodeTree
  let release: InstalledRelease
  /// In order. A directory that the release lacks stands for all that is in it.
  private(set) var paths: [String] = []
  /// Where a link only stands in for such a file; see `WrittenFileMove`.
  private(set) var signposts: [String] = []
  /// The trees of which nothing is known, because their lists are damaged.
  private(set) var unlistedTrees: [String] = []

  /// Python compiles these from the release's files. In another release, they would keep a removed package importable.
  private static let derived: String = "__pycache__"

  /// - Parameter other: May have a list that was damaged in this release.
  init(
    in tree: NodeTree, of release: InstalledRelease, borrowingListsFrom other: InstalledRelease? = nil
  ) throws(InstallerError) {
    (self.tree, self.release) = (tree, release)
    for row in release.manifest.trees {
      var found: [String]? = try unlisted(in: row, by: release)
      if found == nil, let other { found = try unlisted(in: row, by: other) }
      if found == nil { unlistedTrees.append(row.path) }
      for path in (found ?? []).sorted() {
        if try tree.isSignpost(NodePaths.stored(path, in: release.id), to: path) {
          signposts.append(path)
        } else {
          paths.append(path)
        }
      }
    }
  }

  /// The names of the node's releases that have trees.
  static func findReleasesWithTrees(in tree: NodeTree) throws(InstallerError) -> [String] {
    guard try tree.status(NodePaths.sets) != nil else { return [] }
    var found: [String] = []
    for id in try tree.list(NodePaths.sets)
    where ReleaseTransaction.isReleaseDirectoryName(id) && !id.hasSuffix(".stage") {
      let hasLists: Bool = try tree.status(NodePaths.lists(of: id)) != nil
      if try hasLists ? true : tree.status(NodePaths.treeLinks(of: id)) != nil { found.append(id) }
    }
    return found
  }

  /// `nil` if the lists are not intact, as a loss of power leaves them in a release that has never run.
  private func unlisted(
    in row: BundleManifest.File, by owner: InstalledRelease
  ) throws(InstallerError) -> [String]? {
    let folders: OpenFolders = OpenFolders(tree, below: NodePaths.stored(row.path, in: release.id))
    // By directory: the names that nothing has accounted for yet.
    var left: [String: Set<String>] = [:]
    func strike(_ name: String, in folder: String) throws(InstallerError) {
      if left[folder] == nil {
        let names: [String]? = try folders.inFolder(folder) { inner throws(InstallerError) in
          try inner.list(".")
        }
        left[folder] = Set(names ?? [])
        if !folder.isEmpty {
          try strike(NodePaths.lastComponent(of: folder), in: NodePaths.ancestors(of: folder).last ?? "")
        }
      }
      left[folder]?.remove(name)
    }
    func list(_ digest: SHA256Digest) throws(InstallerError) -> [UInt8]? {
      let bytes: [UInt8]? = try tree.read(NodePaths.list(digest, in: owner.id), limit: TreeList.indexLimit)
      return bytes.map { SHA256.digest(of: $0) } == digest ? bytes : nil
    }
    try strike(Self.derived, in: "")
    guard let index = try list(row.digest) else { return nil }
    let parts: [SHA256Digest]
    do throws(BundleError) { parts = try TreeList.parts(in: index) } catch { return nil }
    for part in parts {
      guard let bytes = try list(part) else { return nil }
      let entries: [TreeList.Entry]
      do throws(BundleError) { entries = try TreeList.entries(in: bytes) } catch { return nil }
      for entry in entries { try strike(entry.name, in: entry.folder) }
    }
    let own: [String] = release.manifest.files.map { $0.path } + release.manifest.secrets.map { $0.path }
    for path in own + release.generatedFiles.keys.sorted() where row.encloses(path) {
      let inner: String = String(decoding: Array(path.utf8.dropFirst(row.path.utf8.count + 1)), as: UTF8.self)
      try strike(NodePaths.lastComponent(of: inner), in: NodePaths.ancestors(of: inner).last ?? "")
    }
    var found: [String] = []
    for (folder, names) in left {
      let above: String = folder.isEmpty ? row.path : row.path + "/" + folder
      for name in names where name != Self.derived { found.append(above + "/" + name) }
    }
    return found
  }
}

extension NodeTree {
  /// Whether a place has a link to the file of this path, on the host or in a release.
  func isSignpost(_ place: String, to path: String) throws(InstallerError) -> Bool {
    guard let target = try link(place) else { return false }
    return target == "/" + path || target == NodePaths.linkTarget(for: path)
      || target.hasPrefix("/\(NodePaths.releases)/") && target.hasSuffix("/files/" + path)
  }
}
