internal import BundleReading
internal import Bundles
internal import Digests
internal import InstallerCalls

/// Writes a release beside the active one, so that it is complete and on the disk before anything points at it.
struct ReleaseWriter {
  /// The origin of the release's files.
  enum Source {
    case bundle(OpenBundle)
    /// A release on the node that has the same files, but other secrets.
    case installed(InstalledRelease)
  }

  /// A file of the manifest, with its path in a staging directory.
  private struct PendingFile {
    let file: BundleManifest.File
    let destination: String

    /// Whether it has to wait for the release's accounts, because its owner may be one of them.
    var needsAccounts: Bool {
      (file.owner != "root" || file.group != nil) && !ReleaseWriter.declaresAccounts(file)
    }
  }

  /// The size above which equal files share a hard link.
  ///
  /// Hard links also share any damage, but nobody edits so large a file in place.
  static let hardLinkThreshold: Int = 1 << 20

  let tree: NodeTree
  let source: Source
  let release: InstalledRelease
  /// The content that the node already has.
  let keptBlobs: KeptBlobs
  let secrets: [StagedSecret]
  /// Creates the system accounts that the files at the given paths declare.
  let createAccounts: ([String]) throws(InstallerError) -> Void
  let confinement: Confinement

  private var releaseDirectory: String { NodePaths.stagingRelease(release.id) }
  private var setDirectory: String { NodePaths.stagingSet(release.id) }

  /// Returns whether a file declares system accounts; see sysusers.d(5).
  static func declaresAccounts(_ file: BundleManifest.File) -> Bool {
    file.path.hasPrefix("etc/sysusers.d/") || file.path.hasPrefix("usr/lib/sysusers.d/")
  }

  /// Writes the release, renames it into place, syncs it and verifies it. Leftovers with the same ID are deleted first.
  func run() throws(InstallerError) {
    let id = release.id
    for leftover in [releaseDirectory, setDirectory, NodePaths.release(id), NodePaths.set(id)] {
      try tree.removeTree(leftover)
    }
    let writtenFiles = try writeContents()
    // Both names are still free, because the lock keeps other runs away.
    try tree.rename(releaseDirectory, to: NodePaths.release(id))
    try tree.rename(setDirectory, to: NodePaths.set(id))
    // Syncing the file system also covers the names, and is some hundred times as fast as syncing each file.
    try tree.syncAll(NodePaths.releases)
    if try tree.status(NodePaths.sets)?.device != tree.status(NodePaths.releases)?.device {
      try tree.syncAll(NodePaths.sets)
    }
    try verify(writtenFiles)
    try confinement.extendRulesToReleases()
  }

  /// Fills the staging directories and creates the release's accounts. Returns the files that have to be verified.
  ///
  /// The accounts come as late as possible, because they remain if a later write fails.
  private func writeContents() throws(InstallerError) -> [StagedFileVerifier.File] {
    var files: [PendingFile] = []
    for file in release.manifest.files where file.tree == nil {
      files.append(PendingFile(file: file, destination: stagingPath(for: file.path)))
    }
    try createStagingDirectories()
    try ReleaseMetadataWriter(tree: tree, source: source, release: release).run()
    var writtenFiles = try writeTrees()
    try writeFiles(
      files.filter { !$0.needsAccounts }, secrets: secrets.filter { $0.secret.owner == "root" },
      accounts: Accounts(passwd: [], group: []), appendingTo: &writtenFiles)
    try createAccounts(files.filter { Self.declaresAccounts($0.file) }.map { $0.destination })
    try writeFiles(
      files.filter { $0.needsAccounts }, secrets: secrets.filter { $0.secret.owner != "root" },
      accounts: try Accounts(tree), appendingTo: &writtenFiles)
    try linkHostPaths()
    return writtenFiles
  }

  /// Links the paths that only the host has into the release.
  ///
  /// Code resolves its own path into the release, and looks there for a file with a secret that lies beside it.
  private func linkHostPaths() throws(InstallerError) {
    for path in release.manifest.hostPathsBesideCode {
      let link = stagingPath(for: path)
      guard try tree.find(link) == nil else { continue }
      try tree.makeDirectories(NodePaths.parent(of: link))
      try tree.makeLink("/" + path, at: link)
    }
  }

  // MARK: Directories

  /// Returns where the staging directories hold the file that the release installs at a path.
  private func stagingPath(for path: String) -> String {
    guard path.hasPrefix(NodePaths.unitDirectory) else { return releaseDirectory + "/files/" + path }
    return setDirectory + "/units/" + path.dropFirst(NodePaths.unitDirectory.utf8.count)
  }

  /// Creates both staging directories, with the subdirectories that the release's files need.
  private func createStagingDirectories() throws(InstallerError) {
    var unitPaths: [String] = []
    var otherPaths = secrets.map { $0.secret.path } + release.generatedFiles.keys.sorted()
    for file in release.manifest.files {
      // With a trailing slash, the root of a tree is created too.
      let path = file.tree == nil ? file.path : file.path + "/"
      if !path.hasPrefix(NodePaths.unitDirectory) {
        otherPaths.append(path)
      } else if file.tree == nil {
        unitPaths.append(String(path.dropFirst(NodePaths.unitDirectory.utf8.count)))
      }
    }
    try tree.makeFolder(releaseDirectory, mode: 0o755)
    try createDirectory(releaseDirectory + "/files", withAncestorsOf: otherPaths)
    try tree.makeFolder(setDirectory, mode: 0o755)
    try createDirectory(setDirectory + "/units", withAncestorsOf: unitPaths)
  }

  /// Creates a directory and, within it, the directories that lead to the given relative paths.
  private func createDirectory(_ base: String, withAncestorsOf paths: [String]) throws(InstallerError) {
    var ancestors: Set<String> = []
    for path in paths { ancestors.formUnion(NodePaths.ancestors(of: path)) }
    try tree.makeFolder(base, mode: 0o755)
    for ancestor in ancestors.sorted() { try tree.makeFolder(base + "/" + ancestor, mode: 0o755) }
  }

  // MARK: Files

  /// Writes the release's directory trees and their file lists. Returns the files that have to be verified.
  private func writeTrees() throws(InstallerError) -> [StagedFileVerifier.File] {
    guard !release.manifest.trees.isEmpty else { return [] }
    try tree.makeFolder(releaseDirectory + "/lists", mode: 0o755)
    let trees =
      switch source {
      case .bundle(let bundle): bundle.trees
      case .installed(let original): original.trees(in: tree)
      }
    var writtenFiles: [StagedFileVerifier.File] = []
    for entry in release.manifest.trees {
      let staging = TreeStaging(
        manifestEntry: entry, trees: trees, keptBlobs: keptBlobs, stagingDirectory: releaseDirectory)
      let files = try staging.run()
      writtenFiles = writtenFiles.isEmpty ? files : writtenFiles + files
    }
    return writtenFiles
  }

  /// Writes files and secrets with their owners. Files that do not become hard links are appended to `writtenFiles`.
  private func writeFiles(
    _ files: [PendingFile], secrets: [StagedSecret], accounts: Accounts,
    appendingTo writtenFiles: inout [StagedFileVerifier.File]
  ) throws(InstallerError) {
    let walk = FolderWalk(tree)
    for (index, pending) in files.enumerated() {
      let file = pending.file
      let owner = try accounts.requireOwner(named: file.owner, group: file.group, of: file.path)
      if let equalFile = findHardLinkSource(for: file, owner: owner.user, earlierFiles: files[..<index]),
        tree.linkFile(equalFile, at: pending.destination)
      {
        continue
      }
      try copyFile(file, to: pending.destination, owner: owner, using: walk)
      writtenFiles.append(StagedFileVerifier.File(path: file.path, size: file.size, digest: file.digest))
    }
    for staged in secrets {
      let owner = try accounts.requireOwner(named: staged.secret.owner, of: staged.secret.path)
      let path = releaseDirectory + "/files/" + staged.secret.path
      try tree.createFile(
        path, with: staged.bytes, mode: UInt32(staged.secret.mode), owner: owner, isDurable: false)
    }
  }

  /// Returns the path of an equal file on the node to create a hard link to, or `nil` if the file is to be copied.
  private func findHardLinkSource(
    for file: BundleManifest.File, owner: UInt32, earlierFiles: ArraySlice<PendingFile>
  ) -> String? {
    if case .installed(let original) = source { return NodePaths.stored(file.path, in: original.id) }
    guard file.size > Self.hardLinkThreshold, file.group == nil else { return nil }
    if let copy = keptBlobs.findCopy(of: file), copy.status.mode == UInt32(file.mode),
      copy.status.owner == owner
    {
      return copy.path
    }
    let equalFile = earlierFiles.first { earlier in
      earlier.file.digest == file.digest && earlier.file.mode == file.mode && earlier.file.owner == file.owner
        && earlier.file.group == nil
    }
    return equalFile?.destination
  }

  /// Copies a file from the release's source to a new file with the given owner.
  private func copyFile(
    _ file: BundleManifest.File, to path: String, owner: (user: UInt32, group: UInt32), using walk: FolderWalk
  ) throws(InstallerError) {
    let modified = LoadedUnits.inheritedModificationTime(
      of: file, from: keptBlobs.releases.first, keptBlobs: keptBlobs)
    try walk.inFolder(of: path) { directory, name throws(InstallerError) in
      try directory.createFileFromChunks(name, mode: UInt32(file.mode), owner: owner, modified: modified) {
        append throws(InstallerError) in
        try readChunks(of: file, body: append)
      }
    }
  }

  /// Reads a file from the release's source and passes its content to the body, one chunk at a time.
  private func readChunks(
    of file: BundleManifest.File, body: ([UInt8]) throws(InstallerError) -> Void
  ) throws(InstallerError) {
    switch source {
    case .bundle(let bundle):
      try bundle.copy(file, body)
    case .installed(let original):
      try tree.readChunks(of: NodePaths.stored(file.path, in: original.id), body: body)
    }
  }

  /// Reads files back from the disk. If one differs from its digest, it throws an error that names the cause.
  private func verify(_ files: [StagedFileVerifier.File]) throws(InstallerError) {
    let verifier = StagedFileVerifier(tree: tree, releaseID: release.id)
    guard let damagedPath = try verifier.findDamagedFile(among: files) else { return }
    switch source {
    case .installed(let original):
      throw InstallerError(
        rule: .edit, "content differs from the signed release",
        subject: "/" + NodePaths.stored(damagedPath, in: original.id))
    case .bundle(let bundle):
      // The disk is only to blame if the bundle is intact. One that was changed throws its own error here.
      if let file = release.manifest.files.first(where: { $0.path == damagedPath }) {
        try bundle.content(of: file) { _ throws(InstallerError) in }
      }
      try bundle.trees.verifyContent()
      throw InstallerError(.io, "the disk returns different data than was written", subject: damagedPath)
    }
  }
}
