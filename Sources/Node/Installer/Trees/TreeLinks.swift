internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// Chooses the symbolic links that show a release's *trees*, the directories that it ships whole, at their paths.
///
/// One link is enough for a whole tree. But a directory stays a real one, with a link for each of its entries, if the host has
/// other files in it or a service writes below it.
struct TreeLinks {
  private let tree: NodeTree
  private let replacedDirectories: ReplacedDirectories
  /// The directories that must not become links.
  private let requiredDirectories: Set<String>

  /// Returns the sorted paths that need symbolic links into the directories that a bundle ships whole.
  ///
  /// `readFile` returns the bundle's units and tmpfiles.d(5) files by path, which tell where services write.
  static func findPaths(
    for bundle: OpenBundle, in tree: NodeTree, replacing active: InstalledRelease?,
    readFile: (String) -> [UInt8]?
  ) throws(InstallerError) -> [String] {
    let manifest = bundle.manifest
    guard !manifest.trees.isEmpty else { return [] }
    let dataDirectories = DataDirectory.all(of: manifest, text: readFile).map { $0.path }
    let writableDirectories =
      dataDirectories + manifest.baseline.directories.map { $0.path }
      + writableWorkingDirectories(of: manifest, readFile: readFile)
    let hostPaths =
      writableDirectories + manifest.host.madeFiles + manifest.baseline.replacedPaths
      + manifest.secrets.map { $0.path }
    let links = TreeLinks(
      tree: tree, replacedDirectories: ReplacedDirectories(tree, of: active),
      requiredDirectories: Set(writableDirectories + hostPaths.flatMap(NodePaths.ancestors)))
    var paths: [String] = []
    for entry in manifest.trees { paths += try links.findPaths(forTree: entry, in: bundle.trees) }
    return paths.sorted()
  }

  /// Chooses the links into a kept release's directories again, records any change, and returns the updated release.
  ///
  /// A directory that has received data since the release ran must stay. The links of `active` are about to be removed.
  static func updateRecord(
    of release: InstalledRelease, in tree: NodeTree, replacing active: InstalledRelease?
  ) throws(InstallerError) -> InstalledRelease {
    let links = TreeLinks(
      tree: tree, replacedDirectories: ReplacedDirectories(tree, of: active),
      requiredDirectories: Set(release.treeLinks.flatMap(NodePaths.ancestors)))
    var paths: [String] = []
    do throws(InstallerError) {
      for entry in release.manifest.trees {
        paths += try links.findPaths(forTree: entry, in: release.trees(in: tree))
      }
    } catch {
      throw InstallerError(failedTo: "read", path: NodePaths.lists(of: release.id), errno: .io)
    }
    let sortedPaths = paths.sorted()
    guard sortedPaths != release.treeLinks else { return release }
    try tree.writeRecord(sortedPaths, in: NodePaths.treeLinks(of: release.id))
    return try release.reloaded(from: tree)
  }

  /// Finishes a rollback where the link to a shipped directory cannot move back, as a directory with data is there.
  ///
  /// It links the shipped entries inside that directory, and removes the old link. It is safe to repeat.
  static func restoreBlockedLinks(of release: InstalledRelease, in tree: NodeTree) throws(InstallerError) {
    let blockedPaths = try findBlockedPaths(of: release, in: tree)
    guard !blockedPaths.isEmpty else { return }
    for path in try updateRecord(of: release, in: tree, replacing: nil).linkedFiles
    where blockedPaths.contains(path) || blockedPaths.containsAncestor(of: path) {
      try createLink(at: path, in: tree)
    }
    for path in blockedPaths.sorted() {
      let parkedPath = ObsoleteFiles.parkedPath(for: path)
      try tree.syncAll(NodePaths.parent(of: path))
      try tree.remove(parkedPath)
      try tree.sync(NodePaths.parent(of: parkedPath))
    }
  }

  /// Returns the paths at which a real directory keeps the release's link from moving back from its hidden name.
  private static func findBlockedPaths(
    of release: InstalledRelease, in tree: NodeTree
  ) throws(InstallerError) -> Set<String> {
    let candidates = Set(release.treeLinks + release.treeLinks.flatMap(NodePaths.ancestors)).sorted()
    var blockedPaths: Set<String> = []
    for path in candidates where try tree.find(path)?.kind == .directory {
      if try tree.link(ObsoleteFiles.parkedPath(for: path)) == NodePaths.linkTarget(for: path) {
        blockedPaths.insert(path)
      }
    }
    return blockedPaths
  }

  /// Links a path into the active release, if needed. Anything else there is renamed to `PATH.before-imagegen`.
  private static func createLink(at path: String, in tree: NodeTree) throws(InstallerError) {
    let target = NodePaths.linkTarget(for: path)
    try tree.makeDirectories(NodePaths.parent(of: path))
    guard try tree.link(path) != target else { return }
    if try tree.status(path) != nil {
      try tree.rename(path, to: ReleaseTransaction.findSetAsidePath(for: path, in: tree))
    }
    try tree.makeLink(target, at: path)
  }

  /// Returns the working directories of the enabled units that can write anywhere.
  ///
  /// Behind a link, a daemon that a switch does not restart would keep writing into the release that it started from.
  private static func writableWorkingDirectories(
    of manifest: BundleManifest, readFile: (String) -> [UInt8]?
  ) -> [String] {
    manifest.units.filter { $0.isEnabled }.compactMap { unit -> String? in
      let unitFile = readFile(NodePaths.unitDirectory + unit.name) ?? []
      let setting = { (key: String) in UnitText.values(of: key, in: unitFile).last }
      let runsAsRoot = (setting("User") ?? "root") == "root" && !UnitText.hasDynamicUser(unitFile)
      guard runsAsRoot, setting("ProtectSystem") != "strict" else { return nil }
      let directory = UnitText.assignments(unitFile).last { $0.key == "WorkingDirectory" }?.value ?? ""
      return directory.removingPrefix("/") ?? directory.removingPrefix("-/")
    }
  }

  /// Returns the paths to link for a shipped directory: the outermost directories that can be links, and other files.
  private func findPaths(
    forTree manifestEntry: BundleManifest.File, in trees: OpenTrees
  ) throws(InstallerError) -> [String] {
    let root = manifestEntry.path
    if try canBeLink(root) { return [root] }
    var paths: [String] = []
    var realDirectories = Set(NodePaths.ancestors(of: root) + [root])
    // Paths are relative, so the initial value matches none.
    var lastLinkedPrefix = "/"
    try trees.walk(manifestEntry) { entry throws(InstallerError) in
      let path = root + "/" + entry.path
      if path.hasPrefix(lastLinkedPrefix) { return }
      for directory in NodePaths.ancestors(of: path) where !realDirectories.contains(directory) {
        if try canBeLink(directory) {
          lastLinkedPrefix = directory + "/"
          paths.append(directory)
          return
        }
        realDirectories.insert(directory)
      }
      paths.append(path)
    }
    return paths
  }

  /// Returns whether one link can stand for a directory: it is not top-level, required, or in use by the host.
  private func canBeLink(_ directory: String) throws(InstallerError) -> Bool {
    guard directory.utf8.contains(ASCII.slash), !requiredDirectories.contains(directory) else { return false }
    guard try tree.find(directory)?.kind == .directory else { return true }
    return try replacedDirectories.isReplaceable(directory)
  }
}
