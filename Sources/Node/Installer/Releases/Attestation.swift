internal import Bundles
internal import Digests
internal import InstallerCalls

/// Holds what is on the node against the manifest of the active release.
struct Attestation {
  let tree: NodeTree
  let release: InstalledRelease
  let digests: FileDigestCache

  static let missing: String = "missing from the release"
  private static let otherContent: String = "content differs from the signed release"

  /// Something that is not as it was installed.
  struct Difference: Hashable {
    var path: String
    var reason: String
  }

  /// All differences, in order of path.
  func findDifferences() throws(InstallerError) -> [Difference] {
    var found: [Difference] = []
    let accounts = try Accounts(tree)
    let walk = FolderWalk(tree)
    for file in release.manifest.files {
      guard file.tree == nil else {
        found += try differences(in: file)
        continue
      }
      let stored = NodePaths.stored(file.path, in: release.id)
      found += try flaws(
        of: stored, in: tree, digest: file.digest, mode: UInt32(file.mode),
        owner: accounts.owner(named: file.owner)?.user
      ).map { Difference(path: stored, reason: $0) }
    }
    for secret in release.manifest.secrets where release.secrets.contains(secret.path) {
      let stored = NodePaths.stored(secret.path, in: release.id)
      let status = try tree.status(stored)
      if status?.kind != .file || status.map({ $0.mode != UInt32(secret.mode) }) ?? true {
        found.append(Difference(path: stored, reason: "a secret is missing or has a different mode"))
      }
    }
    for (path, bytes) in release.generatedFiles where release.readFile(at: path, in: tree) != bytes {
      found.append(
        Difference(
          path: NodePaths.stored(path, in: release.id),
          reason: "content differs from what the installer wrote")
      )
    }
    if try !HostsFile(tree: tree).isUpToDate(for: release) {
      found.append(
        Difference(path: HostsFile.path, reason: "the release's names were changed or contradicted"))
    }
    var areFolders: [String: Bool] = [:]
    for (path, target) in release.links.sorted(by: { $0.key < $1.key }) {
      let parent = NodePaths.parent(of: path)
      if areFolders[parent] == nil { areFolders[parent] = try isFolder(parent) }
      var isLink = false
      if areFolders[parent] == true {
        isLink = try walk.inFolder(of: path) { folder, name throws(InstallerError) in
          try folder.link(name) == target
        }
      }
      if !isLink {
        found.append(Difference(path: path, reason: "not the link that the installer created"))
      }
    }
    found += try Self.findForeignDropIns(in: tree, for: release.manifest).map {
      Difference(path: $0, reason: "drop-in that does not come from a bundle")
    }
    return found.sorted { ($0.path, $0.reason) < ($1.path, $1.reason) }
  }

  /// What is wrong with a file.
  func flaws(
    of path: String, in folder: NodeTree, digest: SHA256Digest, mode: UInt32, owner: UInt32?
  ) throws(InstallerError) -> [String] {
    guard let status = try folder.status(path), status.kind == .file else { return [Self.missing] }
    var flaws: [String] =
      try digests.digest(of: path, status: status, in: folder) == digest ? [] : [Self.otherContent]
    if status.mode != mode || status.owner != owner {
      flaws.append("mode or owner differs from the signed release")
    }
    return flaws
  }

  /// The paths at which services have read something else than the release says.
  func findEditedPaths() throws(InstallerError) -> [String] {
    let found: [String] = try findDifferences().map { $0.path }
    guard !found.isEmpty else { return [] }
    var places: [String: String] = [:]
    for path in release.links.keys + release.manifest.files.map({ $0.path }) {
      places[NodePaths.stored(path, in: release.id)] = path
    }
    let trees: [BundleManifest.File] = release.manifest.trees
    let paths: [String] = found.map { path in
      let place: String = places[path] ?? release.path(ofStored: path) ?? path
      // Units read a tree as a whole.
      let isOwn: Bool = release.manifest.files.contains { $0.path == place }
      return isOwn ? place : trees.first { $0.encloses(place) }?.path ?? place
    }
    return Set(paths).sorted()
  }

  /// The paths of the files that someone has edited through their links, and so within the release.
  func findEditedFiles() throws(InstallerError) -> [String] {
    try findDifferences().filter { $0.reason == Self.otherContent }.compactMap {
      release.path(ofStored: $0.path)
    }
    .sorted()
  }

  /// Drop-ins that change a release's units and are not the release's.
  static func findForeignDropIns(in tree: NodeTree, for manifest: BundleManifest) throws(InstallerError)
    -> [String]
  {
    let known = Set(manifest.files.map { $0.path })
    var found: [String] = []
    for unit in manifest.units where !unit.isExisting {
      let folder = NodePaths.unitDirectory + unit.name + ".d"
      guard try tree.status(folder)?.kind == .directory else { continue }
      found += try tree.list(folder).map { folder + "/" + $0 }.filter {
        !known.contains($0) && $0.hasSuffix(".conf")
      }
    }
    return found
  }

  private func isFolder(_ path: String) throws(InstallerError) -> Bool {
    for folder in NodePaths.ancestors(of: path) + [path] where try tree.status(folder)?.kind != .directory {
      return false
    }
    return true
  }
}
