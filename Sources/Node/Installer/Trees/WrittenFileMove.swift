internal import Bundles
internal import Digests
internal import InstallerCalls

/// Moves `WrittenFiles` to where their paths lead under a release: into its tree, or onto the host.
///
/// Each step can be repeated, and none overwrites a file. Before a file moves, a link at its new place leads to it. Afterwards
/// one at its old place does, for the processes that still run there.
final class WrittenFileMove {
  private let tree: NodeTree
  /// `nil` if the host has no release any more.
  private let target: InstalledRelease?
  private let links: Set<String>
  /// Paths in the target's trees that are not its own.
  private var written: Set<String> = []
  /// The releases in which a file had to stay, and the first reason.
  private(set) var failedReleaseIDs: [String] = []
  private(set) var firstError: InstallerError?

  init(in tree: NodeTree, to target: InstalledRelease?) {
    (self.tree, self.target, links) = (tree, target, Set(target?.treeLinks ?? []))
  }

  /// Shows the files of the active release in the target, and moves nothing.
  ///
  /// - Parameter isView: Whether the host's directories have the target's links already, in a layer that does not last.
  func linkFiles(of source: InstalledRelease, isView: Bool = false) throws(InstallerError) {
    let shown: Set<String> = Set(source.treeLinks)
    for path in try WrittenFiles(in: tree, of: source).paths {
      let isShown: Bool = NodePaths.ancestors(of: path).contains(where: shown.contains)
      try show(NodePaths.stored(path, in: source.id), as: path, isShown, onHost: isView && isShown)
    }
  }

  /// Takes the files of these releases, or of all.
  func moveFiles(fromReleases names: [String]? = nil) throws(InstallerError) {
    let others: [String] = try WrittenFiles.findReleasesWithTrees(in: tree).filter {
      $0 != target?.id && names?.contains($0) != false
    }
    var signposts: [String] = []
    if let target {
      let own: WrittenFiles = try WrittenFiles(in: tree, of: target)
      (written, signposts) = (Set(own.paths), own.signposts)
    }
    for id in others {
      if let source = try InstalledRelease.loadIfSupported(id: id, in: tree) { try gather(source) }
    }
    guard let target else { return }
    for path in signposts {
      let stored: String = NodePaths.stored(path, in: target.id)
      // One that leads straight to a file is still of use: that is on the host, or had to stay in another release.
      guard let way = try tree.link(stored) else { continue }
      let end: String = String(way.dropFirst())
      if let status = try tree.find(end), status.kind != .link { continue }
      if try tree.isSignpost(stored, to: path) { try tree.remove(stored) }
    }
  }

  /// Takes what was written into a directory of links while a switch has parked it.
  func moveFiles(fromParked place: String, to path: String, exceptLinks former: [String: String])
    throws(InstallerError)
  {
    guard try tree.status(place)?.kind == .directory else { return }
    for name in try tree.list(place) {
      let (inner, innerPath): (String, String) = (place + "/" + name, path + "/" + name)
      if try tree.status(inner)?.kind == .directory {
        try moveFiles(fromParked: inner, to: innerPath, exceptLinks: former)
      } else if try former[innerPath] == nil ? true : tree.link(inner) != former[innerPath] {
        try move(inner, to: innerPath, true)
        try tree.syncAll(place)
      }
    }
  }

  private func gather(_ source: InstalledRelease) throws(InstallerError) {
    let paths: [String] = try WrittenFiles(in: tree, of: source, borrowingListsFrom: target).paths
    guard !paths.isEmpty else { return }
    let (shown, all): (Set<String>, Set<String>) = (Set(source.treeLinks), Set(paths))
    // These links must not use up the reserve.
    let hasRoom: Bool = try DiskReserve(tree: tree).diskFullError(forFileCount: paths.count + 256) == nil
    for path in paths {
      let stored: String = NodePaths.stored(path, in: source.id)
      let isShown: Bool = NodePaths.ancestors(of: path).contains(where: shown.contains)
      do throws(InstallerError) {
        let former: String? = try formerPath(of: path, in: source, isShown)
        try move(stored, to: former.flatMap { all.contains($0) ? nil : $0 } ?? path, isShown)
        let way: String = isShown ? "/" + path : NodePaths.linkTarget(for: path)
        if hasRoom {
          _ = ignoringIOErrors { () throws(InstallerError) in try tree.makeLink(way, at: stored) }
        }
      } catch {
        firstError = firstError ?? error
        if failedReleaseIDs.last != source.id { failedReleaseIDs.append(source.id) }
      }
    }
    try tree.syncAll(NodePaths.releases)
  }

  /// That of a file which had to make room for one of its release, if the target leaves it free.
  private func formerPath(
    of path: String, in source: InstalledRelease, _ isShown: Bool
  ) throws(InstallerError) -> String? {
    let former: String = String(path.dropLast(ReleaseTransaction.setAsideSuffix.utf8.count))
    guard path.hasSuffix(ReleaseTransaction.setAsideSuffix), !former.hasSuffix("/"),
      try tree.status(NodePaths.stored(former, in: source.id))?.kind == .file
    else { return nil }
    let next: String = place(of: former, isShown)
    if try tree.find(next) == nil { return former }
    return try tree.isSignpost(next, to: former) ? former : nil
  }

  /// - Parameter isShown: Whether the file has been at its path. If not, only a process that runs in the release has seen it.
  private func place(of path: String, _ isShown: Bool) -> String {
    guard let target,
      isShown
        ? NodePaths.ancestors(of: path).contains(where: links.contains)
        : target.manifest.trees.contains(where: { $0.encloses(path) })
    else { return path }
    return NodePaths.stored(path, in: target.id)
  }

  /// The entries of a directory that the target has as well; `nil` for all else.
  private func merged(
    _ source: String, into path: String, _ isShown: Bool
  ) throws(InstallerError) -> [String]? {
    guard try tree.status(source)?.kind == .directory,
      try tree.hasDirectories(above: place(of: path + "/", isShown))
    else { return nil }
    return try tree.list(source)
  }

  private func show(_ source: String, as path: String, _ isShown: Bool, onHost: Bool) throws(InstallerError) {
    if let names = try merged(source, into: path, isShown) {
      for name in names { try show(source + "/" + name, as: path + "/" + name, isShown, onHost: onHost) }
      return
    }
    guard onHost || place(of: path, isShown) != path else { return }
    let place: String = try makeWay(to: place(of: path, isShown), for: source)
    if place != path, try tree.isSignpost(place, to: path) { try tree.remove(place) }
    if try tree.status(place) == nil { try tree.makeLink("/" + source, at: place) }
  }

  private func move(_ source: String, to path: String, _ isShown: Bool) throws(InstallerError) {
    if try tree.isSignpost(source, to: path) { return try tree.remove(source) }
    if let names = try merged(source, into: path, isShown) {
      for name in names { try move(source + "/" + name, to: path + "/" + name, isShown) }
      guard try tree.removeEmptyFolder(source) else {
        throw InstallerError(failedTo: "move", path: source, errno: .notEmpty)
      }
      return
    }
    // Also for a name that is not UTF-8.
    guard let status = try tree.status(source) else {
      throw InstallerError(failedTo: "move", path: source, errno: .notUnderstood)
    }
    let place: String = try makeWay(to: place(of: path, isShown), for: source)
    if place != path, try tree.isSignpost(place, to: path) {
      if status.kind == .directory { try tree.remove(place) }
    } else if let other = try tree.status(place) {
      let isWritten: Bool =
        place == path
        ? target?.paths.contains(path) != true
        : written.contains(path) || NodePaths.ancestors(of: path).contains(where: written.contains)
      if isWritten, try isSame(source, status, as: place, other) { return try tree.remove(source) }
      let aside: String = try ReleaseTransaction.findSetAsidePath(for: place, in: tree)
      guard isWritten, other.kind == status.kind, status.modified > other.modified else {
        return try rename(source, to: aside)
      }
      try tree.rename(place, to: aside)
    }
    try rename(source, to: place)
    written.insert(path)
  }

  private func isSame(
    _ one: String, _ status: NodeStatus, as other: String, _ otherStatus: NodeStatus
  ) throws(InstallerError) -> Bool {
    guard status.kind == otherStatus.kind, status.size == otherStatus.size else { return false }
    guard status.kind == .file else { return try tree.link(one) == tree.link(other) }
    if (status.device, status.inode) == (otherStatus.device, otherStatus.inode) { return true }
    let digests: FileDigestCache = FileDigestCache()
    return try digests.digest(of: one, status: status, in: tree)
      == digests.digest(of: other, status: otherStatus, in: tree)
  }

  /// Creates the directories above a place. Returns another one if a file has the name of one of them.
  private func makeWay(to place: String, for source: String) throws(InstallerError) -> String {
    var folder: String = "."
    for step in NodePaths.ancestors(of: place) {
      folder = NodeTree.path(of: NodePaths.lastComponent(of: step), in: folder)
      if let path = target?.path(ofStored: folder), try tree.isSignpost(folder, to: path) {
        try tree.remove(folder)
      }
      while let status = try tree.status(folder), status.kind != .directory {
        folder += ReleaseTransaction.setAsideSuffix
      }
      if try tree.makeMissingFolder(folder, mode: 0o755) { try tree.sync(NodePaths.parent(of: folder)) }
    }
    // A task may have opened the directory to a service, or closed it to others.
    let isPlain = { (status: NodeStatus) -> Bool in status.owner == 0 && status.mode == 0o755 }
    if let former = try tree.status(NodePaths.parent(of: source)), !isPlain(former),
      try tree.status(folder).map(isPlain) == true
    {
      try tree.setOwnerAndMode(ofDirectory: folder, from: former)
    }
    return folder + "/" + NodePaths.lastComponent(of: place)
  }

  private func rename(_ source: String, to place: String) throws(InstallerError) {
    do throws(InstallerError) { return try tree.rename(source, to: place) } catch {
      guard error.errno == .otherDevice else { throw error }
    }
    let fresh: String = NodePaths.hiddenSibling(of: place, kind: "new")
    try tree.removeTree(fresh)
    do throws(InstallerError) { try tree.copyTree(source, to: fresh) } catch {
      try tree.removeTree(fresh)
      throw error
    }
    try tree.syncAll(NodePaths.parent(of: place))
    // A socket has no copy.
    if try tree.status(fresh) != nil { try tree.rename(fresh, to: place) }
    try tree.sync(NodePaths.parent(of: place))
    try tree.removeTree(source)
  }
}
