internal import Bundles
internal import Digests
internal import InstallerCalls

/// The files that tasks, services and operators have added to a release's *trees*, the directories that it ships whole.
///
/// They belong to the host, but the release's links have led them into the release's own directory.
struct WrittenFiles {
  private let tree: NodeTree
  private let release: InstalledRelease
  /// The installed paths of the files, sorted within each tree. An added directory stands for all that is in it.
  private(set) var paths: [String] = []
  /// The installed paths at which the release has only a forwarding link to such a file; see `WrittenFileMove`.
  private(set) var forwardingLinks: [String] = []
  /// The trees that could not be searched, because their file lists are damaged.
  private(set) var unlistedTrees: [String] = []

  /// Searches a release's directories for added files. If a file list is damaged, it tries the copy in `otherRelease`.
  init(
    in tree: NodeTree, of release: InstalledRelease, borrowingListsFrom otherRelease: InstalledRelease? = nil
  ) throws(InstallerError) {
    self.tree = tree
    self.release = release
    for entry in release.manifest.trees {
      var addedPaths = try findAddedPaths(inTree: entry, usingListsOf: release)
      if addedPaths == nil, let otherRelease {
        addedPaths = try findAddedPaths(inTree: entry, usingListsOf: otherRelease)
      }
      guard let addedPaths else {
        unlistedTrees.append(entry.path)
        continue
      }
      for path in addedPaths.sorted() {
        if try tree.hasForwardingLink(at: NodePaths.stored(path, in: release.id), for: path) {
          forwardingLinks.append(path)
        } else {
          paths.append(path)
        }
      }
    }
  }

  /// Returns the IDs of the node's releases that ship whole directories, to which services may have added files.
  static func findReleasesWithTrees(in tree: NodeTree) throws(InstallerError) -> [String] {
    guard try tree.status(NodePaths.sets) != nil else { return [] }
    var ids: [String] = []
    for id in try tree.list(NodePaths.sets) {
      guard ReleaseTransaction.isReleaseDirectoryName(id), !id.hasSuffix(".stage") else { continue }
      if try tree.status(NodePaths.lists(of: id)) == nil, try tree.status(NodePaths.treeLinks(of: id)) == nil
      {
        continue
      }
      ids.append(id)
    }
    return ids
  }

  /// Returns the installed paths of everything in a shipped directory that is not the release's own.
  ///
  /// Returns `nil` if the file lists are damaged, as a power loss may leave them in a release that has never run.
  private func findAddedPaths(
    inTree manifestEntry: BundleManifest.File, usingListsOf listOwner: InstalledRelease
  ) throws(InstallerError) -> [String]? {
    let root = manifestEntry.path
    let directories = OpenFolders(tree, below: NodePaths.stored(root, in: release.id))
    var unexpected = UnexpectedEntries(in: directories)
    try unexpected.scanDirectory("")
    guard let index = try readList(withDigest: manifestEntry.digest, of: listOwner) else { return nil }
    let parts: [SHA256Digest]
    do throws(BundleError) { parts = try TreeList.parts(in: index) } catch { return nil }
    for part in parts {
      guard let list = try readList(withDigest: part, of: listOwner) else { return nil }
      let entries: [TreeList.Entry]
      do throws(BundleError) { entries = try TreeList.entries(in: list) } catch { return nil }
      for entry in entries { try unexpected.markExpected(name: entry.name, in: entry.folder) }
    }
    let ownPaths = release.manifest.files.map { $0.path } + release.manifest.secrets.map { $0.path }
    let linkedPaths = release.manifest.hostPathsBesideCode
    for path in ownPaths + linkedPaths + release.generatedFiles.keys.sorted()
    where manifestEntry.encloses(path) {
      let relativePath = String(decoding: Array(path.utf8.dropFirst(root.utf8.count + 1)), as: UTF8.self)
      try unexpected.markExpected(path: relativePath)
    }
    return unexpected.paths(below: root)
  }

  /// Returns a file list that a release stores, or `nil` if it is missing or does not match its digest.
  private func readList(
    withDigest digest: SHA256Digest, of owner: InstalledRelease
  ) throws(InstallerError) -> [UInt8]? {
    let path = NodePaths.list(digest, in: owner.id)
    guard let bytes = try tree.read(path, limit: TreeList.indexLimit) else { return nil }
    return SHA256.digest(of: bytes) == digest ? bytes : nil
  }
}

extension NodeTree {
  /// Returns whether `linkPath` is a symbolic link to the file of an installed path, on the host or in any release.
  func hasForwardingLink(at linkPath: String, for path: String) throws(InstallerError) -> Bool {
    guard let target = try link(linkPath) else { return false }
    if target == "/" + path || target == NodePaths.linkTarget(for: path) { return true }
    return target.hasPrefix("/\(NodePaths.releases)/") && target.hasSuffix("/files/" + path)
  }
}
