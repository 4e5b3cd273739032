internal import BundleReading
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
  init(_ tree: NodeTree, of release: InstalledRelease, beside other: InstalledRelease? = nil)
    throws(NodeFailure)
  {
    (self.tree, self.release) = (tree, release)
    for row in release.manifest.trees {
      var found: [String]? = try unlisted(in: row, by: release)
      if found == nil, let other { found = try unlisted(in: row, by: other) }
      if found == nil { unlistedTrees.append(row.path) }
      for path in (found ?? []).sorted() {
        if try tree.isSignpost(Places.stored(path, in: release.id), to: path) {
          signposts.append(path)
        } else {
          paths.append(path)
        }
      }
    }
  }

  /// The names of the node's releases that have trees.
  static func holders(in tree: NodeTree) throws(NodeFailure) -> [String] {
    guard try tree.status(Places.sets) != nil else { return [] }
    var found: [String] = []
    for id in try tree.list(Places.sets) where Switching.isRelease(id) && !id.hasSuffix(".stage") {
      let hasLists: Bool = try tree.status(Places.lists(of: id)) != nil
      if try hasLists ? true : tree.status(Places.treeLinks(of: id)) != nil { found.append(id) }
    }
    return found
  }

  /// `nil` if the lists are not intact, as a loss of power leaves them in a release that has never run.
  private func unlisted(in row: BundleManifest.File, by owner: InstalledRelease) throws(NodeFailure)
    -> [String]?
  {
    let folders: OpenFolders = OpenFolders(tree, below: Places.stored(row.path, in: release.id))
    // By directory: the names that nothing has accounted for yet.
    var left: [String: Set<String>] = [:]
    func strike(_ name: String, in folder: String) throws(NodeFailure) {
      if left[folder] == nil {
        let names: [String]? = try folders.inFolder(folder) { inner throws(NodeFailure) in try inner.list(".")
        }
        left[folder] = Set(names ?? [])
        if !folder.isEmpty { try strike(Places.name(folder), in: Places.parents(folder).last ?? "") }
      }
      left[folder]?.remove(name)
    }
    func list(_ digest: SHA256Digest) throws(NodeFailure) -> [UInt8]? {
      let bytes: [UInt8]? = try tree.read(Places.list(digest, in: owner.id), limit: TreeList.indexLimit)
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
    for path in own + release.additions.keys.sorted() where row.encloses(path) {
      let inner: String = String(decoding: Array(path.utf8.dropFirst(row.path.utf8.count + 1)), as: UTF8.self)
      try strike(Places.name(inner), in: Places.parents(inner).last ?? "")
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
  func isSignpost(_ place: String, to path: String) throws(NodeFailure) -> Bool {
    guard let target = try link(place) else { return false }
    return target == "/" + path || target == Places.target(of: path)
      || target.hasPrefix("/\(Places.releases)/") && target.hasSuffix("/files/" + path)
  }
}

extension Inspection {
  /// The paths of the bundle at which a tree of the active release has a written file.
  func writtenInTheWay() throws(Refusal) -> [String] {
    guard let current else { return [] }
    let written: Set<String> = Set(
      try asRefusal { () throws(NodeFailure) in try WrittenFiles(tree, of: current).paths })
    guard !written.isEmpty else { return [] }
    var found: [String] = []
    func look(at path: String) throws(Refusal) {
      guard written.contains(path) || Places.parents(path).contains(where: written.contains) else { return }
      try asRefusal { () throws(NodeFailure) in
        if try tree.find(Places.stored(path, in: current.id)) != nil { found.append(path) }
      }
    }
    for path in manifest.linkedPaths(beside: []) + manifest.host.madeFiles { try look(at: path) }
    for row in manifest.trees {
      try bundle?.trees.walk(row) { entry throws(Refusal) in try look(at: row.path + "/" + entry.path) }
    }
    return found
  }
}
