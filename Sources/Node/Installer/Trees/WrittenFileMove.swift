internal import Bundles
internal import InstallerCalls

/// Moves the files that were added to a release's directories (`WrittenFiles`) into a target release or onto the host.
///
/// Each step can be repeated, and none overwrites a file. Before a file moves, a *forwarding link* at its new location leads
/// to it. Afterwards one at its old location does, for the processes that still run there.
///
/// A file is *visible* if a tree link has shown it at its installed path. Otherwise only the processes that run inside its
/// release have seen it.
final class WrittenFileMove {
  /// The margin that is added to the number of forwarding links when checking for disk space.
  private static let spaceMargin: Int = 256

  /// The IDs of the releases from which a file could not be moved.
  private(set) var failedReleaseIDs: [String] = []
  /// The error of the first file that could not be moved.
  private(set) var firstError: InstallerError?

  private let tree: NodeTree
  /// The release that receives the files, or `nil` if the host no longer has one.
  private let target: InstalledRelease?
  private let targetLinks: Set<String>
  /// The installed paths of the written files that the target already has.
  private var writtenPaths: Set<String> = []

  init(in tree: NodeTree, to target: InstalledRelease?) {
    self.tree = tree
    self.target = target
    targetLinks = Set(target?.treeLinks ?? [])
  }

  // MARK: Linking

  /// Creates links in the target release to the files that were added to another one on the node. It moves nothing.
  ///
  /// Set `isView` if the host's directories already have the target's links, in a temporary layer.
  func linkFiles(of release: InstalledRelease, isView: Bool = false) throws(InstallerError) {
    let treeLinks = Set(release.treeLinks)
    for path in try WrittenFiles(in: tree, of: release).paths {
      let isVisible = treeLinks.containsAncestor(of: path)
      try linkItem(
        at: NodePaths.stored(path, in: release.id), as: path, isVisible: isVisible,
        mayChangeHost: isView && isVisible)
    }
  }

  /// Creates a link to `source` at the destination of an installed path, unless that is occupied.
  ///
  /// If both are directories, it links each entry. A destination outside the target release needs `mayChangeHost`.
  private func linkItem(
    at source: String, as path: String, isVisible: Bool, mayChangeHost: Bool
  ) throws(InstallerError) {
    if let names = try listEntriesToMerge(from: source, into: path, isVisible: isVisible) {
      for name in names {
        try linkItem(
          at: source + "/" + name, as: path + "/" + name, isVisible: isVisible, mayChangeHost: mayChangeHost)
      }
      return
    }
    let preferredPath = destinationPath(for: path, isVisible: isVisible)
    guard mayChangeHost || preferredPath != path else { return }
    let destination = try prepareDestination(preferredPath, for: source)
    if destination != path { try removeForwardingLink(at: destination, for: path) }
    if try tree.status(destination) == nil { try tree.makeLink("/" + source, at: destination) }
  }

  /// Removes the link that a moved file left behind in the target release, unless it leads straight to a file.
  ///
  /// Such a link is still of use, because its file is on the host or had to stay in another release.
  private func removeStaleLink(for path: String, in target: InstalledRelease) throws(InstallerError) {
    let storedPath = NodePaths.stored(path, in: target.id)
    guard let linkTarget = try tree.link(storedPath) else { return }
    if let status = try tree.find(String(linkTarget.dropFirst())), status.kind != .link { return }
    try removeForwardingLink(at: storedPath, for: path)
  }

  /// Removes `linkPath` if it is a link to the file `path`, on the host or in a release. Anything else stays.
  private func removeForwardingLink(at linkPath: String, for path: String) throws(InstallerError) {
    if try tree.hasForwardingLink(at: linkPath, for: path) { try tree.remove(linkPath) }
  }

  // MARK: Moving

  /// Moves the files that were added to the given releases, or to any, to the target release, and removes stale links.
  ///
  /// A file that cannot be moved stays, and is reported in `failedReleaseIDs` and `firstError`.
  func moveFiles(fromReleases ids: [String]? = nil) throws(InstallerError) {
    let sourceIDs = try WrittenFiles.findReleasesWithTrees(in: tree).filter { id in
      id != target?.id && (ids?.contains(id) ?? true)
    }
    var forwardingLinks: [String] = []
    if let target {
      let targetFiles = try WrittenFiles(in: tree, of: target)
      writtenPaths = Set(targetFiles.paths)
      forwardingLinks = targetFiles.forwardingLinks
    }
    for id in sourceIDs {
      if let release = try InstalledRelease.loadIfSupported(id: id, in: tree) { try moveFiles(of: release) }
    }
    guard let target else { return }
    for path in forwardingLinks { try removeStaleLink(for: path, in: target) }
  }

  /// Moves the files that were added to a directory of links, which a switch has renamed, to their installed paths.
  ///
  /// `links` has the targets of the previous release's own links, by path. Those links stay behind.
  func moveFiles(
    fromParked directory: String, to path: String, exceptLinks links: [String: String]
  ) throws(InstallerError) {
    guard try tree.status(directory)?.kind == .directory else { return }
    for name in try tree.list(directory) {
      let source = directory + "/" + name
      let installedPath = path + "/" + name
      if try tree.status(source)?.kind == .directory {
        try moveFiles(fromParked: source, to: installedPath, exceptLinks: links)
        continue
      }
      if let linkTarget = links[installedPath], try tree.link(source) == linkTarget { continue }
      try moveItem(at: source, to: installedPath, isVisible: true)
      try tree.syncAll(directory)
    }
  }

  /// Moves the files that were added to one release to the target release, leaves links behind, and records failures.
  private func moveFiles(of release: InstalledRelease) throws(InstallerError) {
    let paths = try WrittenFiles(in: tree, of: release, borrowingListsFrom: target).paths
    guard !paths.isEmpty else { return }
    let treeLinks = Set(release.treeLinks)
    let takenPaths = Set(paths)
    // The forwarding links must not use up the reserve.
    let hasSpaceForLinks =
      try DiskReserve(tree: tree).diskFullError(forFileCount: paths.count + Self.spaceMargin) == nil
    for path in paths {
      let storedPath = NodePaths.stored(path, in: release.id)
      let isVisible = treeLinks.containsAncestor(of: path)
      do throws(InstallerError) {
        let originalPath = try findOriginalPath(ofSetAside: path, in: release, isVisible: isVisible) ?? path
        let newPath = takenPaths.contains(originalPath) ? path : originalPath
        try moveItem(at: storedPath, to: newPath, isVisible: isVisible)
      } catch {
        firstError = firstError ?? error
        if failedReleaseIDs.last != release.id { failedReleaseIDs.append(release.id) }
        continue
      }
      guard hasSpaceForLinks else { continue }
      let linkTarget = isVisible ? "/" + path : NodePaths.linkTarget(for: path)
      _ = ignoringIOErrors { () throws(InstallerError) in try tree.makeLink(linkTarget, at: storedPath) }
    }
    try tree.syncAll(NodePaths.releases)
  }

  /// Moves a file or directory to the destination of an installed path, merging directories and overwriting nothing.
  ///
  /// Of two added files, the newer one gets the path and the other a backup name; an equal one is removed. The
  /// target's own file always keeps its path.
  private func moveItem(at source: String, to path: String, isVisible: Bool) throws(InstallerError) {
    if try tree.hasForwardingLink(at: source, for: path) { return try tree.remove(source) }
    if let names = try listEntriesToMerge(from: source, into: path, isVisible: isVisible) {
      for name in names { try moveItem(at: source + "/" + name, to: path + "/" + name, isVisible: isVisible) }
      guard try tree.removeEmptyFolder(source) else {
        throw InstallerError(failedTo: "move", path: source, errno: .notEmpty)
      }
      return
    }
    // This also fails for a name that is not UTF-8.
    guard let status = try tree.status(source) else {
      throw InstallerError(failedTo: "move", path: source, errno: .notUnderstood)
    }
    let destination = try prepareDestination(destinationPath(for: path, isVisible: isVisible), for: source)
    if destination != path, try tree.hasForwardingLink(at: destination, for: path) {
      // Renaming replaces a link with a file, but not with a directory.
      if status.kind == .directory { try tree.remove(destination) }
    } else if let existing = try tree.status(destination) {
      let isWritten = isWrittenFile(at: path, isOnHost: destination == path)
      if isWritten, try tree.contentsEqual(at: source, status: status, andAt: destination, status: existing) {
        return try tree.remove(source)
      }
      let setAsidePath = try ReleaseTransaction.findSetAsidePath(for: destination, in: tree)
      guard isWritten, existing.kind == status.kind, status.modified > existing.modified else {
        return try tree.moveAcrossFileSystems(source, to: setAsidePath)
      }
      try tree.rename(destination, to: setAsidePath)
    }
    try tree.moveAcrossFileSystems(source, to: destination)
    writtenPaths.insert(path)
  }

  // MARK: Destinations

  /// Returns where the file of an installed path belongs: inside the target release, or else at that path on the host.
  private func destinationPath(for path: String, isVisible: Bool) -> String {
    guard let target else { return path }
    let belongsInRelease =
      isVisible
      ? targetLinks.containsAncestor(of: path) : target.manifest.trees.contains { $0.encloses(path) }
    return belongsInRelease ? NodePaths.stored(path, in: target.id) : path
  }

  /// Returns whether the file that occupies an installed path was written on the node, rather than being the target's own.
  private func isWrittenFile(at path: String, isOnHost: Bool) -> Bool {
    if isOnHost { return target?.paths.contains(path) != true }
    return writtenPaths.contains(path) || writtenPaths.containsAncestor(of: path)
  }

  /// Returns `PATH` for a file that was renamed to `PATH.before-imagegen` to make way for one of the release's own.
  ///
  /// Returns `nil` for any other file, or if the target release does not leave that path free.
  private func findOriginalPath(
    ofSetAside path: String, in release: InstalledRelease, isVisible: Bool
  ) throws(InstallerError) -> String? {
    let suffix = ReleaseTransaction.setAsideSuffix
    let originalPath = String(path.dropLast(suffix.utf8.count))
    guard path.hasSuffix(suffix), !originalPath.hasSuffix("/"),
      try tree.status(NodePaths.stored(originalPath, in: release.id))?.kind == .file
    else { return nil }
    let destination = destinationPath(for: originalPath, isVisible: isVisible)
    if try tree.find(destination) == nil { return originalPath }
    return try tree.hasForwardingLink(at: destination, for: originalPath) ? originalPath : nil
  }

  /// Returns the names in `source` if both it and the destination of an installed path are directories, or else `nil`.
  private func listEntriesToMerge(
    from source: String, into path: String, isVisible: Bool
  ) throws(InstallerError) -> [String]? {
    guard try tree.status(source)?.kind == .directory,
      try tree.hasDirectories(above: destinationPath(for: path + "/", isVisible: isVisible))
    else { return nil }
    return try tree.list(source)
  }

  /// Creates the directories above a destination, and returns the path to use for `source`.
  ///
  /// That path differs from the given one if a file has the name of one of the directories.
  private func prepareDestination(_ destination: String, for source: String) throws(InstallerError) -> String
  {
    var directory = "."
    for ancestor in NodePaths.ancestors(of: destination) {
      directory = NodeTree.path(of: NodePaths.lastComponent(of: ancestor), in: directory)
      if let path = target?.path(ofStored: directory) { try removeForwardingLink(at: directory, for: path) }
      while let status = try tree.status(directory), status.kind != .directory {
        directory += ReleaseTransaction.setAsideSuffix
      }
      if try tree.makeMissingFolder(directory, mode: 0o755) { try tree.sync(NodePaths.parent(of: directory)) }
    }
    try copyCustomPermissions(from: NodePaths.parent(of: source), to: directory)
    return directory + "/" + NodePaths.lastComponent(of: destination)
  }

  /// Copies a directory's owner and mode, unless they are the default, to a directory that still has the default.
  ///
  /// A task may have opened the directory to a service, or closed it to others.
  private func copyCustomPermissions(from source: String, to directory: String) throws(InstallerError) {
    let isDefault = { (status: NodeStatus) in status.owner == 0 && status.mode == 0o755 }
    guard let sourceStatus = try tree.status(source), !isDefault(sourceStatus),
      let status = try tree.status(directory), isDefault(status)
    else { return }
    try tree.setOwnerAndMode(ofDirectory: directory, from: sourceStatus)
  }
}
