internal import Bundles
internal import InstallerCalls

/// What only the release before a switch has. It is hidden before services read their directories again, as a link that
/// leads nowhere stops many a daemon, and the files that it had replaced return.
///
/// Names only change here, so a full disk cannot prevent the way back. Each step can be repeated.
struct ObsoleteFiles {
  private let tree: NodeTree
  private let links: [String: String]
  private let paths: [String]
  /// Those of them that were drop-ins of the host for a unit that the release has replaced.
  private let dropIns: [String]
  private let newLinks: [String: String]
  private let newMade: [String]
  private let oldMade: [String]
  private let setAside: SetAsideFiles
  /// See `ReplacedDirectories`. The transaction parks them, and has them return.
  private let replaced: [String]
  private let treeLinks: Set<String>
  private let move: WrittenFileMove

  /// Where a file waits until the transaction ends.
  static func parkedPath(for path: String) -> String {
    NodePaths.hiddenSibling(of: Confinement.pathOutsideProfiles(for: path), kind: "former")
  }

  /// Where the file of a package waits while a release has its path.
  static func packageBackupPath(for path: String) -> String {
    NodePaths.hiddenSibling(of: path, kind: "package")
  }

  /// - Parameter new: `nil` if no release follows.
  init(_ tree: NodeTree, of old: InstalledRelease?, replacedBy new: InstalledRelease?) throws(InstallerError)
  {
    self.tree = tree
    setAside = try SetAsideFiles(tree)
    (treeLinks, move) = (Set(old?.treeLinks ?? []), WrittenFileMove(in: tree, to: new))
    let (staying, made): ([String: String], [String]) = (
      new?.links ?? [:], new?.manifest.host.madeFiles ?? []
    )
    (links, oldMade) = (old?.links ?? [:], old?.manifest.host.madeFiles ?? [])
    (newLinks, newMade) = (staying, made)
    let former: Set<String> = old?.paths ?? []
    dropIns = setAside.hostFilePaths.filter {
      !former.contains($0) && staying[$0] == nil && old?.owns(dropIn: $0) == true
        && new?.owns(dropIn: $0) != true
    }
    let replaced: [String] = old == nil ? [] : ReplacedDirectories(tree, of: old).paths(replacedBy: new)
    self.replaced = replaced
    paths =
      links.keys.filter { staying[$0] == nil && !replaced.contains($0) }.sorted()
      + oldMade.filter { !made.contains($0) } + dropIns
  }

  /// The paths that get a former file back, with its present name.
  func findReturningFiles() throws(InstallerError) -> [(path: String, name: String)] {
    var found: [(path: String, name: String)] = []
    for path in paths where newLinks[path] == nil && !newMade.contains(path) {
      if let name = try setAside.findBackup(of: path) { found.append((path, name)) }
    }
    return found
  }

  /// After the switch. Made files were parked before it: later, one could not be told from a package's that has returned.
  func park() throws(InstallerError) {
    try each(paths) { path throws(InstallerError) in
      // A file in a link's place is somebody else's by now.
      if let target = links[path], try tree.link(path) == target, try !hasReturned(path, to: target) {
        try tree.rename(path, to: Self.parkedPath(for: path))
      }
      guard !newMade.contains(path), try tree.status(path) == nil,
        let former = try setAside.findBackup(of: path)
      else { return }
      try tree.rename(former, to: path)
    }
  }

  /// A link by which the host enables a unit of its own looks like the release's.
  private func hasReturned(_ path: String, to target: String) throws(InstallerError) -> Bool {
    guard target != NodePaths.linkTarget(for: path), setAside.recordedBackupPath(for: path) != nil,
      try setAside.findBackup(of: path) == nil
    else { return false }
    return try tree.find(String(target.dropFirst()))?.kind == .file
  }

  /// Before the way back.
  func restore() throws(InstallerError) {
    try each(newMade.filter { !oldMade.contains($0) }) { path throws(InstallerError) in
      if try tree.status(path)?.kind == .file { try tree.remove(path) }
    }
    try each(paths.filter { newLinks[$0] == nil }) { path throws(InstallerError) in
      let isParked: Bool = try tree.status(Self.parkedPath(for: path)) != nil
      guard isParked || dropIns.contains(path) else { return }
      if let status = try tree.status(path) {
        // It has data, so `TreeLinks.reinstate` links the entries.
        if status.kind == .directory, treeLinks.contains(path) { return }
        var name: String = setAside.recordedBackupPath(for: path) ?? Self.packageBackupPath(for: path)
        if try tree.status(name) != nil { name = Self.packageBackupPath(for: path) }
        try tree.rename(path, to: name)
      }
      if isParked { try tree.rename(Self.parkedPath(for: path), to: path) }
    }
  }

  /// When the new release stays.
  func discard() throws(InstallerError) {
    try park()
    try each(paths) { path throws(InstallerError) in try tree.remove(Self.parkedPath(for: path)) }
    try each(replaced) { path throws(InstallerError) in
      try move.moveFiles(fromParked: Self.parkedPath(for: path), to: path, exceptLinks: links)
      try tree.removeTree(Self.parkedPath(for: path))
    }
    for path in paths
    where path == NodePaths.unitDirectory + NodePaths.lastComponent(of: path) && path.hasSuffix(".timer") {
      let stamp: String = "var/lib/systemd/timers/stamp-" + NodePaths.lastComponent(of: path)
      if try tree.status(path) == nil, try tree.find(stamp) != nil { try tree.remove(stamp) }
    }
  }

  private func each(
    _ paths: [String], _ body: (String) throws(InstallerError) -> Void
  ) throws(InstallerError) {
    var touched: Set<String> = []
    for path in paths
    where try touched.contains(NodePaths.parent(of: path)) ? true : tree.hasDirectories(above: path) {
      try body(path)
      touched.formUnion([NodePaths.parent(of: path), NodePaths.parent(of: Self.parkedPath(for: path))])
    }
    for folder in touched.sorted() { try tree.sync(folder) }
  }
}
