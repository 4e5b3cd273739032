internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// Finds the links that show the trees of a release at their paths.
///
/// One link is enough for a whole tree. But a directory stays a real one, with a link for each of its entries, if the host has
/// other files in it or a service writes below it.
struct TreeLinks {
  private let tree: NodeTree
  private let replaced: ReplacedFolders
  /// Directories that must be real ones.
  private let needed: Set<String>

  /// - Parameter text: Gives units and tmpfiles.d(5) by path.
  static func all(
    of bundle: OpenBundle, in tree: NodeTree, after active: InstalledRelease?, text: (String) -> [UInt8]?
  ) throws(Refusal) -> [String] {
    let manifest: BundleManifest = bundle.manifest
    guard !manifest.trees.isEmpty else { return [] }
    let written: [String] = DataDirectory.all(of: manifest, text: text).map { $0.path }
    let others: [String] = written + manifest.host.madeFiles + manifest.secrets.map { $0.path }
    let links: TreeLinks = TreeLinks(
      tree: tree, replaced: ReplacedFolders(tree, of: active),
      needed: Set(written + others.flatMap(Places.parents)))
    var found: [String] = []
    for row in manifest.trees { found += try links.paths(of: row, in: bundle.trees) }
    return found.sorted()
  }

  private func paths(of row: BundleManifest.File, in trees: OpenTrees) throws(Refusal) -> [String] {
    if try canLink(row.path) { return [row.path] }
    var (found, real, linked): ([String], Set<String>, String) = (
      [], Set(Places.parents(row.path) + [row.path]), "/"
    )
    try trees.walk(row) { entry throws(Refusal) in
      let path: String = row.path + "/" + entry.path
      if path.hasPrefix(linked) { return }
      guard found.count < BundleFormat.fileLimit / 2 else {
        throw Refusal(
          rule: .foreignFile,
          "this directory has other files too, and the release has too many to link each one",
          subject: row.path, help: "move the directory away, or give the program another `path`")
      }
      for folder in Places.parents(path) where !real.contains(folder) {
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

  private func canLink(_ folder: String) throws(Refusal) -> Bool {
    guard folder.utf8.contains(47), !needed.contains(folder) else { return false }
    return try asRefusal { () throws(NodeFailure) in
      try tree.find(folder)?.kind != .directory ? true : replaced.canGo(folder)
    }
  }
}
