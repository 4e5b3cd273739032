internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// Finds the links that show the trees of a release at their paths.
///
/// One link is enough for a whole tree. But a directory stays a real one, with a link for each of its entries, if the host has
/// other files in it or a service writes below it.
struct TreeLinks {
  private let tree: NodeTree
  private let replaced: ReplacedDirectories
  /// Directories that must be real ones.
  private let needed: Set<String>

  /// - Parameter text: Gives units and tmpfiles.d(5) by path.
  static func findPaths(
    for bundle: OpenBundle, in tree: NodeTree, replacing active: InstalledRelease?,
    readFile text: (String) -> [UInt8]?
  ) throws(InstallerError) -> [String] {
    let manifest: BundleManifest = bundle.manifest
    guard !manifest.trees.isEmpty else { return [] }
    let written: [String] =
      DataDirectory.all(of: manifest, text: text).map { $0.path } + workplaces(of: manifest, text: text)
    let others: [String] = written + manifest.host.madeFiles + manifest.secrets.map { $0.path }
    let links: TreeLinks = TreeLinks(
      tree: tree, replaced: ReplacedDirectories(tree, of: active),
      needed: Set(written + others.flatMap(NodePaths.ancestors)))
    var found: [String] = []
    for row in manifest.trees { found += try links.paths(of: row, in: bundle.trees) }
    return found.sorted()
  }

  /// A kept release with links that suit the host as it is now: a directory that has got data since has to stay.
  ///
  /// - Parameter active: The release whose links are about to go.
  static func updateRecord(
    of kept: InstalledRelease, in tree: NodeTree, replacing active: InstalledRelease?
  ) throws(InstallerError) -> InstalledRelease {
    let links: TreeLinks = TreeLinks(
      tree: tree, replaced: ReplacedDirectories(tree, of: active),
      needed: Set(kept.treeLinks.flatMap(NodePaths.ancestors)))
    let record: String = NodePaths.treeLinks(of: kept.id)
    var found: [String] = []
    do throws(InstallerError) {
      for row in kept.manifest.trees { found += try links.paths(of: row, in: kept.trees(in: tree)) }
    } catch {
      throw InstallerError(failedTo: "read", path: NodePaths.lists(of: kept.id), errno: .io)
    }
    guard found.sorted() != kept.treeLinks else { return kept }
    try tree.writeRecord(found.sorted(), in: record)
    return try kept.reloaded(from: tree)
  }

  /// Ends the way back where a parked link cannot return, as a directory with data has its path. It can be repeated.
  static func restoreBlockedLinks(of old: InstalledRelease, in tree: NodeTree) throws(InstallerError) {
    var blocked: Set<String> = []
    for path in Set(old.treeLinks + old.treeLinks.flatMap(NodePaths.ancestors)).sorted()
    where try tree.find(path)?.kind == .directory {
      if try tree.link(ObsoleteFiles.parkedPath(for: path)) == NodePaths.linkTarget(for: path) {
        blocked.insert(path)
      }
    }
    guard !blocked.isEmpty else { return }
    for path in try updateRecord(of: old, in: tree, replacing: nil).linkedFiles
    where blocked.contains(path) || NodePaths.ancestors(of: path).contains(where: blocked.contains) {
      try tree.makeDirectories(NodePaths.parent(of: path))
      if try tree.link(path) == NodePaths.linkTarget(for: path) { continue }
      if try tree.status(path) != nil {
        try tree.rename(path, to: ReleaseTransaction.findSetAsidePath(for: path, in: tree))
      }
      try tree.makeLink(NodePaths.linkTarget(for: path), at: path)
    }
    for path in blocked.sorted() {
      try tree.syncAll(NodePaths.parent(of: path))
      try tree.remove(ObsoleteFiles.parkedPath(for: path))
      try tree.sync(NodePaths.parent(of: ObsoleteFiles.parkedPath(for: path)))
    }
  }

  /// The working directories of the daemons that can write anywhere. Behind a link, one that a switch does not restart would
  /// go on writing into the release that it has started from.
  private static func workplaces(of manifest: BundleManifest, text: (String) -> [UInt8]?) -> [String] {
    manifest.units.filter { $0.isEnabled }.compactMap { unit -> String? in
      let bytes: [UInt8] = text(NodePaths.unitDirectory + unit.name) ?? []
      let last = { (key: String) -> String? in UnitText.values(of: key, in: bytes).last }
      guard last("User") ?? "root" == "root", !UnitText.hasDynamicUser(bytes),
        last("ProtectSystem") != "strict"
      else { return nil }
      return last("WorkingDirectory").map { String($0.dropFirst()) }
    }
  }

  private func paths(of row: BundleManifest.File, in trees: OpenTrees) throws(InstallerError) -> [String] {
    if try canLink(row.path) { return [row.path] }
    var (found, real, linked): ([String], Set<String>, String) = (
      [], Set(NodePaths.ancestors(of: row.path) + [row.path]), "/"
    )
    try trees.walk(row) { entry throws(InstallerError) in
      let path: String = row.path + "/" + entry.path
      if path.hasPrefix(linked) { return }
      for folder in NodePaths.ancestors(of: path) where !real.contains(folder) {
        if try canLink(folder) {
          linked = folder + "/"
          return found.append(folder)
        }
        real.insert(folder)
      }
      found.append(path)
    }
    return found
  }

  private func canLink(_ folder: String) throws(InstallerError) -> Bool {
    guard folder.utf8.contains(47), !needed.contains(folder) else { return false }
    return try tree.find(folder)?.kind != .directory ? true : replaced.isReplaceable(folder)
  }
}
