internal import Bundles
internal import Digests
internal import InstallerCalls

/// Compares the node's files and links with the manifest of a release.
struct Attestation {
  /// A path that is no longer as it was installed.
  struct Difference: Hashable {
    var path: String
    var reason: String
  }

  static let missingFileReason: String = "missing from the release"
  private static let changedContentReason: String = "content differs from the signed release"

  let tree: NodeTree
  let release: InstalledRelease
  let digests: FileDigestCache

  /// Returns the paths of the drop-ins on the node that change a manifest's units but are not among its files.
  static func findForeignDropIns(
    in tree: NodeTree, for manifest: BundleManifest
  ) throws(InstallerError) -> [String] {
    let ownPaths = Set(manifest.files.map { $0.path })
    var dropIns: [String] = []
    for unit in manifest.units where !unit.isExisting {
      let directory = NodePaths.unitDirectory + unit.name + ".d"
      guard try tree.status(directory)?.kind == .directory else { continue }
      let paths = try tree.list(directory).map { directory + "/" + $0 }
      dropIns += paths.filter { !ownPaths.contains($0) && $0.hasSuffix(".conf") }
    }
    return dropIns
  }

  /// Returns all differences between the node and the release, sorted by path.
  func findDifferences() throws(InstallerError) -> [Difference] {
    let accounts = try Accounts(tree)
    let walk = FolderWalk(tree)
    var differences = try findFileDifferences(accounts: accounts)
    differences += try findSecretDifferences()
    differences += findGeneratedFileDifferences()
    if try !HostsFile(tree: tree).isUpToDate(for: release) {
      differences.append(
        Difference(path: HostsFile.path, reason: "the release's names were changed or contradicted"))
    }
    differences += try findLinkDifferences(using: walk)
    differences += try findBaselineDifferences(accounts: accounts)
    differences += try Self.findForeignDropIns(in: tree, for: release.manifest).map {
      Difference(path: $0, reason: "drop-in that does not come from a bundle")
    }
    return differences.sorted { ($0.path, $0.reason) < ($1.path, $1.reason) }
  }

  /// Returns the sorted installed paths at which the node differs from the release.
  ///
  /// A difference in a directory that is shipped whole is reported as that directory, as units read it as a whole.
  func findEditedPaths() throws(InstallerError) -> [String] {
    let differingPaths = try findDifferences().map { $0.path }
    guard !differingPaths.isEmpty else { return [] }
    var installedPaths: [String: String] = [:]
    for path in release.links.keys + release.manifest.files.map({ $0.path }) {
      installedPaths[NodePaths.stored(path, in: release.id)] = path
    }
    // Units know the links, absent paths and directories by the files that describe them.
    for path in release.manifest.baseline.paths { installedPaths[path] = FileRecipe.path(of: path) }
    let trees = release.manifest.trees
    let editedPaths = differingPaths.map { path -> String in
      let installedPath = installedPaths[path] ?? release.path(ofStored: path) ?? path
      if release.manifest.files.contains(where: { $0.path == installedPath }) { return installedPath }
      return trees.first { $0.encloses(installedPath) }?.path ?? installedPath
    }
    return Set(editedPaths).sorted()
  }

  /// Returns the sorted installed paths of the files whose stored content somebody has edited through their links.
  func findEditedFiles() throws(InstallerError) -> [String] {
    let edits = try findDifferences().filter { $0.reason == Self.changedContentReason }
    return edits.compactMap { release.path(ofStored: $0.path) }.sorted()
  }

  /// Compares a file with its expected digest, mode and owner, and returns a message for each mismatch.
  func findMismatches(
    at path: String, in directory: NodeTree, digest: SHA256Digest, mode: UInt32, owner: UInt32?
  ) throws(InstallerError) -> [String] {
    guard let status = try directory.status(path), status.kind == .file else {
      return [Self.missingFileReason]
    }
    var reasons: [String] = []
    if try digests.digest(of: path, status: status, in: directory) != digest {
      reasons.append(Self.changedContentReason)
    }
    if status.mode != mode || status.owner != owner {
      reasons.append("mode or owner differs from the signed release")
    }
    return reasons
  }

  /// Returns the differences between the manifest and the stored files, including those in shipped directories.
  private func findFileDifferences(accounts: Accounts) throws(InstallerError) -> [Difference] {
    var differences: [Difference] = []
    for file in release.manifest.files {
      guard file.tree == nil else {
        differences += try findDifferences(inTree: file)
        continue
      }
      let storedPath = NodePaths.stored(file.path, in: release.id)
      let reasons = try findMismatches(
        at: storedPath, in: tree, digest: file.digest, mode: UInt32(file.mode),
        owner: accounts.owner(named: file.owner)?.user)
      differences += reasons.map { Difference(path: storedPath, reason: $0) }
      if reasons.isEmpty, let group = file.group,
        try tree.status(storedPath)?.group != accounts.groupID(named: group)
      {
        differences.append(Difference(path: storedPath, reason: "group differs from the signed release"))
      }
    }
    return differences
  }

  /// Returns a difference for each link, absent path and directory of the profile that is not as declared.
  private func findBaselineDifferences(accounts: Accounts) throws(InstallerError) -> [Difference] {
    let replaced = try ReplacedPaths.findDifferences(in: tree, from: release).map { path in
      let isLink = release.manifest.baseline.links[path] != nil
      return Difference(
        path: path, reason: isLink ? "not the link that the release has" : "exists, but should be absent")
    }
    let directories = try DeclaredDirectories.findDifferences(in: tree, from: release, accounts: accounts).map
    {
      Difference(path: $0, reason: "not a directory with the owner, group and mode that the release has")
    }
    return replaced + directories
  }

  /// Returns a difference for each stored secret that is missing or has the wrong mode.
  private func findSecretDifferences() throws(InstallerError) -> [Difference] {
    var differences: [Difference] = []
    for secret in release.manifest.secrets where release.secrets.contains(secret.path) {
      let storedPath = NodePaths.stored(secret.path, in: release.id)
      let status = try tree.status(storedPath)
      if status?.kind != .file || status?.mode != UInt32(secret.mode) {
        differences.append(
          Difference(path: storedPath, reason: "a secret is missing or has a different mode"))
      }
    }
    return differences
  }

  /// Returns a difference for each file that the installer has generated and that has changed or is unreadable.
  private func findGeneratedFileDifferences() -> [Difference] {
    var differences: [Difference] = []
    for (path, bytes) in release.generatedFiles where release.readFileIfPossible(at: path, in: tree) != bytes
    {
      let storedPath = NodePaths.stored(path, in: release.id)
      differences.append(
        Difference(path: storedPath, reason: "content differs from what the installer wrote"))
    }
    return differences
  }

  /// Returns a difference for each of the release's links that is missing or has another target.
  private func findLinkDifferences(using walk: FolderWalk) throws(InstallerError) -> [Difference] {
    var differences: [Difference] = []
    var isDirectory: [String: Bool] = [:]
    for (path, target) in release.links.sorted(by: { $0.key < $1.key }) {
      let parent = NodePaths.parent(of: path)
      if isDirectory[parent] == nil { isDirectory[parent] = try tree.find(parent)?.kind == .directory }
      if isDirectory[parent] == true {
        let isIntact = try walk.inFolder(of: path) { directory, name throws(InstallerError) in
          try directory.link(name) == target
        }
        if isIntact { continue }
      }
      differences.append(Difference(path: path, reason: "not the link that the installer created"))
    }
    return differences
  }
}
