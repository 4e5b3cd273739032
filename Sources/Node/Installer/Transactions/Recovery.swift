internal import Bundles
internal import InstallerCalls

/// Finishes or undoes an interrupted transaction, without the network.
///
/// It can be repeated: each step may already have been taken, by the transaction or by an interrupted recovery.
enum Recovery {
  /// Finishes the open transaction if `current` points at its new release, and otherwise undoes it.
  ///
  /// A transaction that waits for a confirmation stays open.
  static func run(in tree: NodeTree) throws(InstallerError) -> RecoveryOutcome {
    guard let records = try TransactionLog(tree).readRecords() else {
      try PendingConfirmation.clear(in: tree)
      ConfirmationUnit.removeTemporaryFile(from: tree)
      return .noTransaction
    }
    if try PendingConfirmation.load(in: tree) != nil {
      // A confirmation and a rollback both do this again, and a failure must prevent neither.
      _ = ignoringIOErrors { () throws(InstallerError) in try moveWrittenFiles(in: tree) }
      return .unconfirmed
    }
    try PendingConfirmation.clear(in: tree)
    DiskReserve(tree: tree).enable()
    let transaction = ReleaseTransaction(tree)
    // A crash may have left these incomplete. Creating them again takes no more space than this frees.
    try transaction.removeTemporaryPointers()
    return try finishOrUndo(transaction, records: records)
  }

  /// Runs the cleanup that ends a transaction. If that fails, it tries again by recovering the transaction.
  static func recoverIfFailing(
    in tree: NodeTree, cleanUp: () throws(InstallerError) -> Void
  ) throws(InstallerError) {
    do throws(InstallerError) {
      try cleanUp()
    } catch {
      _ = try run(in: tree)
    }
  }

  /// Ends the open transaction of a confirmed release. It renames links that already exist, so it needs no disk space.
  static func finishConfirmedTransaction(in tree: NodeTree) throws(InstallerError) {
    guard let records = try TransactionLog(tree).readRecords(),
      let new = try InstalledRelease.load(at: NodePaths.current, in: tree)
    else { return }
    let old = try loadPreviousRelease(in: tree)
    try ReleaseTransaction(tree).finish(
      from: old, to: new, previousID: previousID(in: records, default: old?.id))
  }

  /// Loads the release that was active when the open transaction began, if there was one.
  static func loadPreviousRelease(in tree: NodeTree) throws(InstallerError) -> InstalledRelease? {
    guard case .begin(let oldID, _, _)? = try TransactionLog(tree).readRecords()?.first,
      oldID != TransactionLog.noRelease
    else { return nil }
    return try InstalledRelease(id: oldID, in: tree)
  }

  /// Moves the files that services wrote into the old release's directories to the active release.
  ///
  /// A run that was interrupted right after its switch has not done that yet, nor parked the obsolete links.
  private static func moveWrittenFiles(in tree: NodeTree) throws(InstallerError) {
    guard try !WrittenFiles.findReleasesWithTrees(in: tree).isEmpty,
      let old = try loadPreviousRelease(in: tree),
      let new = try InstalledRelease.load(at: NodePaths.current, in: tree)
    else { return }
    try ObsoleteFiles(tree, of: old, replacedBy: new).park()
    try WrittenFileMove(in: tree, to: new).moveFiles(fromReleases: [old.id])
  }

  /// Finishes the logged transaction if its new release is active and readable, and otherwise undoes it.
  private static func finishOrUndo(
    _ transaction: ReleaseTransaction, records: [TransactionLog.Record]
  ) throws(InstallerError) -> RecoveryOutcome {
    guard case .begin(let oldID, let newID, let stagesRelease)? = records.first else {
      // The run was interrupted while it wrote the log, before it had changed anything.
      try transaction.log.remove()
      return .undone
    }
    let tree = transaction.tree
    let hasSwitched = try InstalledRelease.readID(at: NodePaths.current, in: tree) == newID
    let old = oldID == TransactionLog.noRelease ? nil : try InstalledRelease(id: oldID, in: tree)
    // Before the switch, a power loss may have left the new release's files empty.
    let new =
      hasSwitched
      ? try InstalledRelease(id: newID, in: tree)
      : try InstalledRelease.loadIfSupported(id: newID, in: tree)
    if let new, hasSwitched {
      try transaction.finish(from: old, to: new, previousID: previousID(in: records, default: old?.id))
      return .finished
    }
    try undo(transaction, records: records, from: new, to: old, deletingRelease: stagesRelease)
    return .undone
  }

  /// Returns the ID that the pointer `previous` is to get according to the log, or the default if the log does not say.
  private static func previousID(in records: [TransactionLog.Record], default defaultID: String?) -> String? {
    for case .previousRelease(let id) in records { return id == TransactionLog.noRelease ? nil : id }
    return defaultID
  }

  /// Returns to the old release, reverts the logged changes, and ends the transaction.
  private static func undo(
    _ transaction: ReleaseTransaction, records: [TransactionLog.Record], from new: InstalledRelease?,
    to old: InstalledRelease?, deletingRelease: Bool
  ) throws(InstallerError) {
    let tree = transaction.tree
    try transaction.rollBack(to: old?.id)
    try transaction.removeLinks(of: new, missingFrom: old)
    try removeDirectories(createdBy: records, in: tree)
    try restoreFiles(renamedBy: records, oldLinks: old?.links ?? [:], newLinks: new?.links ?? [:], in: tree)
    if let old { try TreeLinks.restoreBlockedLinks(of: old, in: tree) }
    if try !WrittenFiles.findReleasesWithTrees(in: tree).isEmpty {
      try WrittenFileMove(in: tree, to: old?.reloaded(from: tree)).moveFiles()
    }
    if deletingRelease { try transaction.removeUnusedReleases() }
    if new != nil { transaction.updateHostFilesIfPossible(for: old) }
    // Without the log nobody would repeat these steps, so they must be on the disk first.
    try tree.sync(NodePaths.stateDirectory)
    try transaction.log.remove()
  }

  /// Removes the directories that a transaction has created, the innermost first. One that is not empty stays.
  private static func removeDirectories(
    createdBy records: [TransactionLog.Record], in tree: NodeTree
  ) throws(InstallerError) {
    for case .createDirectory(let path) in records.reversed() {
      guard try tree.hasDirectories(above: path) else { continue }
      if try tree.status(path)?.kind == .directory { try tree.removeEmptyFolder(path) }
      try tree.sync(NodePaths.parent(of: path))
    }
  }

  /// Moves the files that a transaction has renamed back to their paths, over a release's link or rendered file.
  private static func restoreFiles(
    renamedBy records: [TransactionLog.Record], oldLinks: [String: String], newLinks: [String: String],
    in tree: NodeTree
  ) throws(InstallerError) {
    for case .rename(let path, let backup) in records {
      guard try tree.status(backup) != nil else { continue }
      // If the file was not renamed yet, it is still at its path, and the backup is from an earlier run.
      if let status = try tree.status(path) {
        let releaseTarget = newLinks[path] ?? oldLinks[path]
        guard status.kind != .directory, try tree.link(path) == releaseTarget else { continue }
      }
      try tree.rename(backup, to: path)
      try tree.sync(NodePaths.parent(of: path))
    }
  }
}
