internal import BundleReading
internal import Bundles
internal import Digests
internal import Encodings
internal import InstallerCalls

/// Puts a release beside the active one: whole and on the disk before anything points at it.
struct ReleaseWriter {
  /// Where its files come from.
  enum Source {
    case bundle(OpenBundle)
    /// A release that is there, by its name: the same files, with other secrets.
    case installed(InstalledRelease)
  }

  let tree: NodeTree
  let source: Source
  let release: InstalledRelease
  /// What the node has already.
  let kept: KeptBlobs
  /// Secrets that come with it: their bytes' places, by path.
  let secrets: [StagedSecret]
  /// Writing system accounts, where the release brings any.
  let makeAccounts: ([String]) throws(InstallerError) -> Void
  let confinement: Confinement

  private var id: String { release.id }
  private var releaseStage: String { NodePaths.release(id) + ".stage" }
  private var setStage: String { NodePaths.set(id) + ".stage" }

  /// Writes and names both halves, syncs and reads back; what stood under these names before is gone first.
  func run() throws(InstallerError) {
    for leftover in [releaseStage, setStage, NodePaths.release(id), NodePaths.set(id)] {
      try tree.removeTree(leftover)
    }
    let written: [StagedFileVerifier.File] = try write()
    // Nothing is there: `run` has removed it, and the lock keeps others away.
    try tree.rename(releaseStage, to: NodePaths.release(id))
    try tree.rename(setStage, to: NodePaths.set(id))
    // One sync for all, names included: some hundred times as fast as one for each file.
    try tree.syncAll(NodePaths.releases)
    if try tree.status(NodePaths.sets)?.device != tree.status(NodePaths.releases)?.device {
      try tree.syncAll(NodePaths.sets)
    }
    try readBack(written)
    try confinement.extendRulesToReleases()
  }

  /// Whether a file names accounts that are to be made (sysusers.d(5)).
  static func declaresAccounts(_ file: BundleManifest.File) -> Bool {
    file.path.hasPrefix("etc/sysusers.d/") || file.path.hasPrefix("usr/lib/sysusers.d/")
  }

  /// A file of the release, and where it is staged.
  private struct Staged {
    var file: BundleManifest.File
    var path: String
    /// It needs no account that the release may have to make first.
    var isRoots: Bool { file.owner == "root" || ReleaseWriter.declaresAccounts(file) }
  }

  /// Accounts are made last, and only what belongs to them comes after: they stay if the file system refuses the rest.
  /// Returns the files that are new on the disk.
  private func write() throws(InstallerError) -> [StagedFileVerifier.File] {
    var files: [Staged] = []
    var units: [String] = []
    for file in release.manifest.files where file.tree == nil {
      let isUnit = file.path.hasPrefix(NodePaths.unitDirectory)
      let unit = String(file.path.dropFirst(isUnit ? NodePaths.unitDirectory.utf8.count : 0))
      if isUnit { units.append(unit) }
      files.append(
        Staged(file: file, path: isUnit ? "\(setStage)/units/\(unit)" : "\(releaseStage)/files/\(file.path)"))
    }
    // A slash makes a tree a directory.
    let others = release.manifest.files.map { $0.path + ($0.tree == nil ? "" : "/") }.filter {
      !$0.hasPrefix(NodePaths.unitDirectory)
    }
    try makeFolders(
      releaseStage, "files", others + secrets.map { $0.secret.path } + release.generatedFiles.keys.sorted())
    try makeFolders(setStage, "units", units)
    try describe()
    var written: [StagedFileVerifier.File] = try writeTrees()
    let root = Accounts(passwd: [], group: [])
    try write(files.filter { $0.isRoots }, secrets.filter { $0.secret.owner == "root" }, root, &written)
    try makeAccounts(files.filter { Self.declaresAccounts($0.file) }.map { $0.path })
    try write(
      files.filter { !$0.isRoots }, secrets.filter { $0.secret.owner != "root" }, try Accounts(tree),
      &written)
    return written
  }

  private func writeTrees() throws(InstallerError) -> [StagedFileVerifier.File] {
    guard !release.manifest.trees.isEmpty else { return [] }
    try tree.makeFolder(releaseStage + "/lists", mode: 0o755)
    let trees: OpenTrees =
      switch source {
      case .bundle(let bundle): bundle.trees
      case .installed(let other): other.trees(in: tree)
      }
    var written: [StagedFileVerifier.File] = []
    for row in release.manifest.trees {
      let files: [StagedFileVerifier.File] = try TreeStaging(
        manifestEntry: row, trees: trees, keptBlobs: kept, stagingDirectory: releaseStage
      )
      .run()
      written = written.isEmpty ? files : written + files
    }
    return written
  }

  private func write(
    _ files: [Staged], _ secrets: [StagedSecret], _ accounts: Accounts,
    _ written: inout [StagedFileVerifier.File]
  ) throws(InstallerError) {
    let walk = FolderWalk(tree)
    for (index, staged) in files.enumerated() {
      let file: BundleManifest.File = staged.file
      let owner = try Self.owner(file.owner, accounts, file.path)
      if let twin = twin(of: file, owner: owner.user, after: files[..<index]),
        tree.linkFile(twin, at: staged.path)
      {
        continue
      }
      try write(file, to: staged.path, owner: owner, walk)
      written.append(StagedFileVerifier.File(path: file.path, size: file.size, digest: file.digest))
    }
    for staged in secrets {
      let owner = try Self.owner(staged.secret.owner, accounts, staged.secret.path)
      let path = releaseStage + "/files/" + staged.secret.path
      try tree.createFile(
        path, with: staged.bytes, mode: UInt32(staged.secret.mode), owner: owner, isDurable: false)
    }
  }

  /// What the set says of the release.
  private func describe() throws(InstallerError) {
    let lines = { (texts: [String]) in texts.flatMap { text -> [UInt8] in Array(text.utf8) + [10] } }
    var texts: [(String, [UInt8])] = [("secrets", lines(release.secrets.sorted()))]
    switch source {
    case .bundle(let bundle):
      texts += [("manifest.json", bundle.manifestBytes), ("manifest.sig", bundle.signatureBytes)]
    case .installed(let other):
      for name in ["manifest.json", "manifest.sig"] {
        let path = NodePaths.set(other.id) + "/" + name
        let bytes = try tree.read(path, limit: BundleFormat.manifestLimit)
        guard let bytes else {
          throw InstallerError(rule: .edit, "missing from the release", subject: "/" + path)
        }
        texts.append((name, bytes))
      }
    }
    if !release.skippedRules.isEmpty { texts.append(("waived", lines(release.skippedRules.sorted()))) }
    if !release.distributionLinks.isEmpty {
      texts.append(("wants", lines(release.distributionLinks.map { "\($0.key) \($0.value)" }.sorted())))
    }
    if !release.treeLinks.isEmpty { texts.append(("trees", lines(release.treeLinks))) }
    if !release.earlierIDs.isEmpty { texts.append(("earlier", lines(release.earlierIDs))) }
    var files: [(String, [UInt8])] = texts.map { (setStage + "/" + $0.0, $0.1) }
    var rows: [String] = []
    for path in release.generatedFiles.keys.sorted() {
      let bytes: [UInt8] = release.generatedFiles[path] ?? []
      files.append((releaseStage + "/files/" + path, bytes))
      rows.append(path + " " + String(decoding: Base64.standard(bytes), as: UTF8.self))
    }
    if !rows.isEmpty { files.append((setStage + "/additions", lines(rows))) }
    for (path, bytes) in files {
      try tree.createFile(path, with: bytes, isDurable: false)
    }
    try tree.makeLink("/" + NodePaths.release(id) + "/files", at: setStage + "/files")
  }

  private func makeFolders(_ stage: String, _ top: String, _ paths: [String]) throws(InstallerError) {
    var folders = Set<String>()
    for path in paths { folders.formUnion(NodePaths.ancestors(of: path)) }
    try tree.makeFolder(stage, mode: 0o755)
    try tree.makeFolder(stage + "/" + top, mode: 0o755)
    for folder in folders.sorted() { try tree.makeFolder(stage + "/" + top + "/" + folder, mode: 0o755) }
  }

  /// Files with several names share their damage. Nobody edits one of this size in place.
  static let hardLinkThreshold: Int = 1 << 20

  /// A file of the node that can be this one too.
  private func twin(of file: BundleManifest.File, owner: UInt32, after earlier: ArraySlice<Staged>) -> String?
  {
    if case .installed(let other) = source { return NodePaths.stored(file.path, in: other.id) }
    guard file.size > Self.hardLinkThreshold else { return nil }
    if let copy = kept.findCopy(of: file), copy.status.mode == UInt32(file.mode), copy.status.owner == owner {
      return copy.path
    }
    return earlier.first {
      ($0.file.digest, $0.file.mode, $0.file.owner) == (file.digest, file.mode, file.owner)
    }?.path
  }

  private func write(
    _ file: BundleManifest.File, to path: String, owner: (user: UInt32, group: UInt32), _ walk: FolderWalk
  ) throws(InstallerError) {
    let date: Int? = LoadedUnits.inheritedModificationTime(
      of: file, from: kept.releases.first, keptBlobs: kept)
    try walk.inFolder(of: path) { folder, name throws(InstallerError) in
      try folder.createFileFromChunks(name, mode: UInt32(file.mode), owner: owner, modified: date) {
        put throws(InstallerError) in
        try copy(file, put)
      }
    }
  }

  /// Gives a file's content to `body`, piece by piece.
  private func copy(
    _ file: BundleManifest.File, _ body: ([UInt8]) throws(InstallerError) -> Void
  ) throws(InstallerError) {
    switch source {
    case .bundle(let bundle): try bundle.copy(file, body)
    case .installed(let other):
      var problem: InstallerError?
      try tree.readChunks(of: NodePaths.stored(file.path, in: other.id)) { piece throws(InstallerError) in
        do throws(InstallerError) { if problem == nil { try body(piece) } } catch { problem = error }
      }
      if let problem { throw problem }
    }
  }

  private func readBack(_ files: [StagedFileVerifier.File]) throws(InstallerError) {
    let damaged: String? = try StagedFileVerifier(tree: tree, id: id).findDamagedFile(among: files)
    guard let damaged else { return }
    switch source {
    case .installed(let other):
      throw InstallerError(
        rule: .edit, "content differs from the signed release",
        subject: "/" + NodePaths.stored(damaged, in: other.id))
    case .bundle(let bundle):
      // Which of the two it was: a bundle that somebody changed meanwhile refuses here, as it would have before.
      if let file = release.manifest.files.first(where: { $0.path == damaged }) {
        try bundle.content(of: file) { _ throws(InstallerError) in }
      }
      try bundle.trees.verifyContent()
      throw InstallerError(.io, "the disk returns different data than was written", subject: damaged)
    }
  }

  private static func owner(
    _ name: String, _ accounts: Accounts, _ path: String
  ) throws(InstallerError) -> (user: UInt32, group: UInt32) {
    guard let owner = accounts.owner(named: name) else {
      throw InstallerError(rule: .account, "no user named \(name)", subject: path)
    }
    return owner
  }
}

extension NodeTree {
  /// Makes a file of what `content` puts. It is not on the disk yet.
  ///
  /// - Parameter modified: Its date, if not now.
  func createFileFromChunks(
    _ path: String, mode: UInt32, owner: (user: UInt32, group: UInt32), modified: Int? = nil,
    content: (_ put: ([UInt8]) throws(InstallerError) -> Void) throws(InstallerError) -> Void
  ) throws(InstallerError) {
    try create(path, mode: mode, owner: owner, isDurable: false) { file throws(InstallerError) in
      try content { piece throws(InstallerError) in try write(piece, to: file, path) }
      // With today's date, systemd only reloads once more.
      if let modified { _ = calls.changeTime(file, modified) }
    }
  }
}
