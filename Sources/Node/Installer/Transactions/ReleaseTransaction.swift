internal import Bundles
internal import InstallerCalls

/// Switches the node's files from one release to another, in steps that `Recovery` can finish or undo.
///
/// Installed files are links that lead through `current`. New links are created first, and dangle. Renaming `current` then
/// switches all links at once, and the old ones are removed at the end, so two releases never mix. Everything that takes
/// disk space is created before the switch. After it, and in a rollback, files are only renamed and removed.
struct ReleaseTransaction {
  /// The suffix of a foreign file that was set aside. A number follows if that name is taken.
  static let setAsideSuffix: String = ".before-imagegen"

  let tree: NodeTree
  let log: TransactionLog
  private var linksToCreate: [(path: String, target: String)] = []
  /// The directories that the new links need, the outermost first.
  private var directoriesToCreate: [String] = []
  /// The files that are in the way, with their new names.
  private var renames: [(path: String, name: String)] = []

  init(_ tree: NodeTree) {
    self.tree = tree
    log = TransactionLog(tree)
  }

  /// Whether the transaction creates or renames anything in systemd's unit directory.
  var changesUnitLinks: Bool {
    linksToCreate.contains { $0.path.hasPrefix(NodePaths.unitDirectory) }
      || renames.contains { $0.path.hasPrefix(NodePaths.unitDirectory) }
  }

  // MARK: Beginning

  /// Plans the changes to the node, logs them durably, and prepares the links that become `current` and `previous`.
  ///
  /// - Parameters:
  ///   - old: The active release, if any.
  ///   - new: The release to switch to, which need not be written yet.
  ///   - stagesRelease: Whether the new release is deleted if the transaction is undone.
  ///   - isAlreadyStaged: Whether an earlier `stage` has written the new release.
  ///   - foreignFiles: The host's files and local edits to rename to `PATH.before-imagegen`.
  ///   - hiddenNames: The dot-file names, by path, for files of packages or the old release that are in the way.
  ///   - previousID: The release that the pointer `previous` names afterwards.
  mutating func begin(
    from old: InstalledRelease?, to new: InstalledRelease, stagesRelease: Bool, isAlreadyStaged: Bool,
    settingAside foreignFiles: Set<String>, hiding hiddenNames: [String: String], previousID: String?
  ) throws(InstallerError) {
    // Every transaction ends without these, so any that exist are stray.
    try removeTemporaryPointers()
    try planRenames(settingAside: foreignFiles, hiding: hiddenNames)
    let obsoleteLinks = Set((old?.links ?? [:]).keys).subtracting(new.links.keys)
    try removeStaleBackups(named: (hiddenNames.values + obsoleteLinks.map(ObsoleteFiles.parkedPath)).sorted())
    var setAsideFiles = try SetAsideFiles(tree)
    try setAsideFiles.recordRenames(renames, from: old, to: new)
    let walk = FolderWalk(tree)
    try planLinks(of: new, replacing: foreignFiles, using: walk)
    try planDirectories(hiding: hiddenNames)
    try writeLog(oldID: old?.id, newID: new.id, previousID: previousID, stagesRelease: stagesRelease)
    try removeStagedPointer()
    try createTemporaryPointers(oldID: old?.id, newID: new.id, previousID: previousID)
    try repairSequenceFloor()
    // Writing a release syncs the whole file system, including the prepared floor.
    let writesRelease = stagesRelease && !isAlreadyStaged
    try prepareSequenceFloor(for: new.manifest.sequence, isDurable: !writesRelease)
  }

  /// Returns `PATH.before-imagegen`, with a number if that exists, so that no earlier backup is overwritten.
  static func findSetAsidePath(for path: String, in tree: NodeTree) throws(InstallerError) -> String {
    var candidate = path + setAsideSuffix
    var number = 2
    while try tree.status(candidate) != nil {
      candidate = "\(path)\(setAsideSuffix).\(number)"
      number += 1
    }
    return candidate
  }

  /// Adds each file in the way to `renames`, with its name in `hiddenNames` or else an unused backup name.
  private mutating func planRenames(
    settingAside foreignFiles: Set<String>, hiding hiddenNames: [String: String]
  ) throws(InstallerError) {
    for path in foreignFiles.union(hiddenNames.keys).sorted() {
      if let name = hiddenNames[path] {
        renames.append((path, name))
      } else {
        renames.append((path, try Self.findSetAsidePath(for: path, in: tree)))
      }
    }
  }

  /// Removes whatever an earlier run left under these names, which a recovery would take for this run's backups.
  ///
  /// A directory may contain somebody's data, so it is renamed instead.
  private func removeStaleBackups(named backupPaths: [String]) throws(InstallerError) {
    for path in backupPaths {
      guard let status = try tree.find(path) else { continue }
      if status.kind == .directory {
        try tree.rename(path, to: try Self.findSetAsidePath(for: path, in: tree))
      } else {
        try tree.remove(path)
      }
      try tree.sync(NodePaths.parent(of: path))
    }
  }

  /// Adds to `linksToCreate` the links of a release that are missing or replace a foreign file.
  private mutating func planLinks(
    of release: InstalledRelease, replacing foreignFiles: Set<String>, using walk: FolderWalk
  ) throws(InstallerError) {
    var directoryExists: [String: Bool] = [:]
    for (path, target) in release.links.sorted(by: { $0.key < $1.key }) {
      let parent = NodePaths.parent(of: path)
      if directoryExists[parent] == nil { directoryExists[parent] = try tree.hasDirectories(above: path) }
      if directoryExists[parent] == true {
        // A link of the old release serves the new one too, unless somebody has removed it.
        let existingTarget = try walk.inFolder(of: path) { directory, name throws(InstallerError) in
          try directory.link(name)
        }
        if existingTarget == target, !foreignFiles.contains(path) { continue }
      }
      linksToCreate.append((path, target))
    }
  }

  /// Adds to `directoriesToCreate` the ancestors of the planned links that are missing or about to be renamed.
  private mutating func planDirectories(hiding hiddenNames: [String: String]) throws(InstallerError) {
    let ancestors = Set(linksToCreate.flatMap { NodePaths.ancestors(of: $0.path) })
    for directory in ancestors.sorted() {
      if hiddenNames[directory] == nil, try tree.find(directory) != nil { continue }
      directoriesToCreate.append(directory)
    }
  }

  /// Writes the IDs of the releases and the planned directories and renames to the transaction log.
  private func writeLog(
    oldID: String?, newID: String, previousID: String?, stagesRelease: Bool
  ) throws(InstallerError) {
    var records: [TransactionLog.Record] = [
      .begin(oldID: oldID ?? TransactionLog.noRelease, newID: newID, stagesRelease: stagesRelease)
    ]
    if previousID != oldID { records.append(.previousRelease(previousID ?? TransactionLog.noRelease)) }
    for directory in directoriesToCreate { records.append(.createDirectory(directory)) }
    for (path, name) in renames { records.append(.rename(path, to: name)) }
    try log.begin(records)
  }

  // MARK: Switching

  /// Creates the new release's links, points `current` at it, and renames the obsolete links to dot files.
  ///
  /// The new release must be on the disk, because a recovery learns from it which links to remove.
  ///
  /// - Returns: The first error from moving `WrittenFiles` to the new release. The switch has happened regardless.
  func commit(
    from old: InstalledRelease?, to new: InstalledRelease
  ) throws(InstallerError) -> InstallerError? {
    let writtenFileMove = WrittenFileMove(in: tree, to: new)
    // These links only last until the files are moved, and are not worth the last free space.
    if let old, !old.treeLinks.isEmpty, try !DiskReserve(tree: tree).lacksSpace(toCopy: new) {
      try writtenFileMove.linkFiles(of: old)
    }
    var replacedPaths = try ReplacedPaths(tree)
    try replacedPaths.restore(exceptThoseOf: new)
    try renameConflictingFiles()
    let walk = FolderWalk(tree)
    try createDirectoriesAndLinks(using: walk)
    try setPointer(NodePaths.current, to: new.id, usingTemporaryLinkOf: NodePaths.current)
    try tree.sync(NodePaths.stateDirectory)
    try ObsoleteFiles(tree, of: old, replacedBy: new).park()
    try HostsFile(tree: tree).update(for: new)
    try ReplacedPaths.update(in: tree, for: new)
    try writtenFileMove.moveFiles()
    return writtenFileMove.firstError
  }

  /// Renames the files that are in the way, and syncs that before anything else takes their paths.
  private func renameConflictingFiles() throws(InstallerError) {
    for (path, name) in renames { try tree.rename(path, to: name) }
    try tree.syncDirectories(Set(renames.map { NodePaths.parent(of: $0.path) }))
  }

  /// Creates the planned directories and links, and syncs them to the disk.
  private func createDirectoriesAndLinks(using walk: FolderWalk) throws(InstallerError) {
    var changedDirectories: Set<String> = []
    for directory in directoriesToCreate {
      let isNew = try tree.makeMissingFolder(directory, mode: 0o755)
      if isNew { changedDirectories.insert(NodePaths.parent(of: directory)) }
    }
    for (path, target) in linksToCreate {
      try walk.inFolder(of: path) { directory, name throws(InstallerError) in
        try directory.makeLink(target, at: name)
      }
      changedDirectories.insert(NodePaths.parent(of: path))
    }
    try tree.syncDirectories(changedDirectories)
  }

  // MARK: Finishing

  /// Makes a switch final: removes obsolete files and releases, updates `previous` and the lowest installable
  /// sequence number, and deletes the log.
  func finish(
    from old: InstalledRelease?, to new: InstalledRelease, previousID: String?
  ) throws(InstallerError) {
    try ObsoleteFiles(tree, of: old, replacedBy: new).discard()
    if let old {
      // The old release's processes may have written more files before they ended.
      try WrittenFileMove(in: tree, to: new).moveFiles(fromReleases: [old.id])
      try CreatedDirectories(tree: tree).removeEmptyDirectories(notNeededBy: new)
    }
    updateHostFilesIfPossible(for: new)
    if let old { try setPreviousPointer(to: previousID, afterSwitchFrom: old.id) }
    try raiseSequenceFloor(to: new.manifest.sequence)
    try tree.sync(NodePaths.stateDirectory)
    // Without the log nobody would repeat this step, so it comes first.
    try removeUnusedReleases()
    try log.remove()
  }

  /// Points `staged` at a release that was written ahead of its installation, and ends the transaction that wrote it.
  func finishStaging(releaseID: String) throws(InstallerError) {
    try setPointer(NodePaths.staged, to: releaseID, usingTemporaryLinkOf: NodePaths.staged)
    try tree.sync(NodePaths.stateDirectory)
    try removeUnusedReleases()
    try log.remove()
  }

  /// Updates /etc/hosts and the `ReplacedPaths` for a release, and ignores errors.
  ///
  /// A full disk must not keep a transaction from ending. `attest` then reports these files.
  func updateHostFilesIfPossible(for release: InstalledRelease?) {
    _ = ignoringIOErrors { () throws(InstallerError) in try HostsFile(tree: tree).update(for: release) }
    _ = ignoringIOErrors { () throws(InstallerError) in try ReplacedPaths.update(in: tree, for: release) }
  }

  // MARK: Rolling back

  /// Moves the old release's files back and points `current` at it, or at nothing. `Recovery` undoes the rest.
  func rollBack(to oldID: String?) throws(InstallerError) {
    let activeID = try InstalledRelease.readID(at: NodePaths.current, in: tree)
    guard activeID != oldID else { return }
    DiskReserve(tree: tree).enable()
    if let activeID, let new = try InstalledRelease.loadIfSupported(id: activeID, in: tree) {
      let old = try oldID.flatMap { id throws(InstallerError) in
        try InstalledRelease.loadIfSupported(id: id, in: tree)
      }
      var replacedPaths = try ReplacedPaths(tree)
      try replacedPaths.restore(exceptThoseOf: old)
      try ObsoleteFiles(tree, of: old, replacedBy: new).restore()
    }
    // The link that was to become `previous` already leads to the old release.
    try setPointer(NodePaths.current, to: oldID, usingTemporaryLinkOf: NodePaths.previous)
    try tree.sync(NodePaths.stateDirectory)
  }

  /// Removes the links that one release has and another lacks. Anything else at their paths is foreign, and stays.
  func removeLinks(
    of release: InstalledRelease?, missingFrom other: InstalledRelease?
  ) throws(InstallerError) {
    guard let release else { return }
    let remainingLinks = other?.links ?? [:]
    var changedDirectories: Set<String> = []
    for (path, target) in release.links.sorted(by: { $0.key < $1.key }) where remainingLinks[path] == nil {
      guard try tree.hasDirectories(above: path), try tree.link(path) == target else { continue }
      try tree.remove(path)
      changedDirectories.insert(NodePaths.parent(of: path))
    }
    try tree.syncDirectories(changedDirectories)
  }

  // MARK: Pointers

  /// Removes the pointer `staged` durably, if it exists.
  ///
  /// Only the next switch may use a staged release, because its files may be written again under the same ID.
  func removeStagedPointer() throws(InstallerError) {
    guard try tree.status(NodePaths.staged) != nil else { return }
    try tree.remove(NodePaths.staged)
    try tree.sync(NodePaths.stateDirectory)
  }

  /// Removes the links and files that were prepared for a switch, such as /etc/imagegen/current.new.
  func removeTemporaryPointers() throws(InstallerError) {
    for pointer in NodePaths.pointers { try tree.remove(pointer + NodePaths.temporarySuffix) }
  }

  /// Creates the links that are later renamed to `current` and `previous`, as the disk may be full by then.
  private func createTemporaryPointers(
    oldID: String?, newID: String, previousID: String?
  ) throws(InstallerError) {
    try tree.makeLink("sets/" + newID, at: NodePaths.current + NodePaths.temporarySuffix)
    if let oldID { try tree.makeLink("sets/" + oldID, at: NodePaths.previous + NodePaths.temporarySuffix) }
    if let previousID, previousID != oldID {
      // Nothing is staged during a switch, so this name is free.
      try tree.makeLink("sets/" + previousID, at: NodePaths.staged + NodePaths.temporarySuffix)
    }
  }

  /// Points `previous` at a release, or removes it for `nil`, and deletes the temporary links that were not needed.
  private func setPreviousPointer(to id: String?, afterSwitchFrom oldID: String) throws(InstallerError) {
    if id == oldID {
      try setPointer(NodePaths.previous, to: id, usingTemporaryLinkOf: NodePaths.previous)
    } else {
      try setPointer(NodePaths.previous, to: id, usingTemporaryLinkOf: NodePaths.staged)
      try tree.remove(NodePaths.previous + NodePaths.temporarySuffix)
      try tree.remove(NodePaths.staged + NodePaths.temporarySuffix)
    }
  }

  /// Points a link at a release atomically, or removes it for `nil`. For `current`, this is the commit point.
  ///
  /// It renames the temporary link of `preparedPointer`, after creating it if necessary. The caller syncs the directory.
  private func setPointer(
    _ pointer: String, to id: String?, usingTemporaryLinkOf preparedPointer: String
  ) throws(InstallerError) {
    guard let id else { return try tree.remove(pointer) }
    let target = "sets/" + id
    if try tree.link(pointer) == target { return }
    let temporaryLink = preparedPointer + NodePaths.temporarySuffix
    if try tree.link(temporaryLink) != target {
      try tree.remove(temporaryLink)
      try tree.makeLink(target, at: temporaryLink)
    }
    try tree.rename(temporaryLink, to: pointer)
  }
}
