internal import Bundles
internal import InstallerCalls

/// What became of a transaction that was cut off.
enum RecoveryOutcome: Equatable {
  /// There was none.
  case noTransaction
  /// The node has the release from before, as if nothing had been tried.
  case undone
  /// The node has the new release, whole.
  case finished
  /// The node has the new release, and its transaction is open until somebody confirms it.
  case unconfirmed
}

/// Finishes or undoes a transaction that was cut off, offline and as often as it takes: each of its steps may have
/// been taken already, by the transaction or by a recovery that was itself cut off.
enum Recovery {
  /// The pointer decides: where it names the new release, the new one stays.
  static func run(in tree: NodeTree) throws(InstallerError) -> RecoveryOutcome {
    let log = TransactionLog(tree)
    guard let records = try log.readRecords() else {
      try Confirmation.clear(in: tree)
      ConfirmationUnit.removeTemporaryFile(from: tree)
      return .noTransaction
    }
    if try Confirmation.loadPending(in: tree) != nil {
      // Both ends of the transaction do this again, and a failure must bar neither.
      _ = ignoringIOErrors { () throws(InstallerError) in try moveWrittenFiles(tree) }
      return .unconfirmed
    }
    try Confirmation.clear(in: tree)
    DiskReserve(tree: tree).enable()
    // Made anew where they are needed: what a crash left of them may not be whole. That takes no more room than goes here.
    for pointer in NodePaths.pointers { try tree.remove(pointer + NodePaths.temporarySuffix) }
    guard case .begin(let oldName, let newName, let stages)? = records.first else {
      // Torn before anything was done.
      try log.remove()
      return .undone
    }
    let transaction = ReleaseTransaction(tree)
    let active = try InstalledRelease.readID(at: NodePaths.current, in: tree)
    let old = oldName == "-" ? nil : try InstalledRelease(id: oldName, in: tree)
    // Of a release that was not switched to, a loss of power may have left its names and nothing in them.
    let new =
      active == newName
      ? try InstalledRelease(id: newName, in: tree)
      : try InstalledRelease.loadIfSupported(id: newName, in: tree)
    if let new, active == newName {
      try transaction.finish(from: old, to: new, previousID: leaves(records, old))
      return .finished
    }
    try undo(transaction, records, from: new, to: old, stages: stages)
    return .undone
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

  /// For a run that was cut off right after its switch.
  private static func moveWrittenFiles(_ tree: NodeTree) throws(InstallerError) {
    guard try !WrittenFiles.findReleasesWithTrees(in: tree).isEmpty,
      let old = try loadPreviousRelease(in: tree),
      let new = try InstalledRelease.load(at: NodePaths.current, in: tree)
    else { return }
    try ObsoleteFiles(tree, of: old, replacedBy: new).park()
    try WrittenFileMove(in: tree, to: new).moveFiles(fromReleases: [old.id])
  }

  /// Ends the open transaction of a release that was confirmed, with the pointers that it has ready: those take no room.
  static func finishConfirmedTransaction(in tree: NodeTree) throws(InstallerError) {
    guard let records = try TransactionLog(tree).readRecords(),
      let new = try InstalledRelease.load(at: NodePaths.current, in: tree)
    else { return }
    let old = try loadPreviousRelease(in: tree)
    try ReleaseTransaction(tree).finish(from: old, to: new, previousID: leaves(records, old))
  }

  /// The release that an open transaction began from.
  static func loadPreviousRelease(in tree: NodeTree) throws(InstallerError) -> InstalledRelease? {
    guard case .begin(let old, _, _)? = try TransactionLog(tree).readRecords()?.first, old != "-" else {
      return nil
    }
    return try InstalledRelease(id: old, in: tree)
  }

  /// What `previous` is to name.
  private static func leaves(_ records: [TransactionLog.Record], _ old: InstalledRelease?) -> String? {
    for record in records {
      if case .previousRelease(let id) = record { return id == "-" ? nil : id }
    }
    return old?.id
  }

  /// Goes back to the release from before. Whatever of the new one is there goes.
  static func undo(
    _ transaction: ReleaseTransaction, _ records: [TransactionLog.Record], from new: InstalledRelease?,
    to old: InstalledRelease?, stages: Bool
  ) throws(InstallerError) {
    let tree = transaction.tree
    try transaction.rollBack(to: old?.id)
    try transaction.removeLinks(of: new, missingFrom: old)
    // The innermost folder first; one that somebody uses by now stays.
    for record in records.reversed() {
      guard case .createDirectory(let path) = record, try tree.hasDirectories(above: path) else { continue }
      if try tree.status(path)?.kind == .directory { try tree.removeEmptyFolder(path) }
      try tree.sync(NodePaths.parent(of: path))
    }
    let (theirs, ours) = (old?.links ?? [:], new?.links ?? [:])
    for record in records {
      guard case .rename(let path, let kept) = record else { continue }
      guard try tree.status(kept) != nil else { continue }
      // What was not moved yet is still there, and what has the name it would get is from another time.
      if let status = try tree.status(path) {
        guard status.kind != .directory, try tree.link(path) == ours[path] ?? theirs[path] else { continue }
      }
      try tree.rename(kept, to: path)
      try tree.sync(NodePaths.parent(of: path))
    }
    if let old { try TreeLinks.restoreBlockedLinks(of: old, in: tree) }
    if try !WrittenFiles.findReleasesWithTrees(in: tree).isEmpty {
      try WrittenFileMove(in: tree, to: old?.reloaded(from: tree)).moveFiles()
    }
    if stages { try transaction.removeUnusedReleases() }
    if new != nil { transaction.updateHostsFileIfPossible(for: old) }
    // Before the log goes: what it does not speak of any more must be gone.
    try tree.sync(NodePaths.stateDirectory)
    try transaction.log.remove()
  }
}
