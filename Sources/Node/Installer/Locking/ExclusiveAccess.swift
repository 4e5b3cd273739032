internal import Bundles
internal import InstallerCalls

/// Runs work that changes the node: it takes the lock, and first finishes or undoes an interrupted run.
struct ExclusiveAccess {
  let context: InstallerContext
  /// Whether the work may run although another rollout holds the node's lease.
  var ignoresLease: Bool = false
  /// The `remove` or `eject` that the work begins or finishes.
  var departure: DeparturePlan.Kind?

  private var tree: NodeTree { context.tree }

  /// Runs the work under the lock, and passes it what became of an interrupted transaction.
  func run(_ work: (RecoveryOutcome) throws(InstallerError) -> ExitCode) throws(InstallerError) -> ExitCode {
    try context.requireRootUser()
    try requireProtectedDirectories()
    try requireOwnStateFiles()
    if !ignoresLease, let lease = try Lease.loadCurrent(in: tree),
      lease.rolloutID != context.options.rolloutID
    {
      throw lease.busyError(calls: tree.calls)
    }
    try createStateDirectories()
    return try InstallerLock(tree: tree).withLock { () throws(InstallerError) in
      try Departure.requireNone(in: tree, except: departure)
      let outcome = try recoverFiles()
      try logRecovery(outcome)
      defer { if departure == nil { context.containerImages.removeUnusedImages() } }
      return try work(outcome)
    }
  }

  /// Runs the work under the lock, but throws without touching a root that has never had a release.
  func runOnInstalledNode(_ work: () throws(InstallerError) -> ExitCode) throws(InstallerError) -> ExitCode {
    guard try context.hasStateDirectory() else { throw ReleaseStore.noReleaseError }
    return try run { _ throws(InstallerError) in try work() }
  }

  /// Throws if a user other than root could replace one of the installer's directories.
  private func requireProtectedDirectories() throws(InstallerError) {
    let paths = [
      "etc", NodePaths.stateDirectory, NodePaths.sets, "var", "var/lib", NodePaths.dataDirectory,
      NodePaths.releases,
    ]
    for path in paths {
      guard let status = try tree.status(path) else { continue }
      guard status.kind == .directory, status.mode & 0o022 == 0, status.owner == 0 else {
        throw InstallerError(rule: .ownFolder, "/\(path) must be a directory that only root can write to")
      }
    }
  }

  /// Throws if something foreign is at a path of the installer's own files, so that it is not replaced.
  private func requireOwnStateFiles() throws(InstallerError) {
    for path in NodePaths.reservedFiles where try isForeign(path) {
      throw InstallerError(
        rule: .ownFolder, "/\(path) does not come from the installer", help: "move it to another place")
    }
  }

  /// Returns whether a reserved path has something that the installer would not have put there.
  private func isForeign(_ path: String) throws(InstallerError) -> Bool {
    guard let status = try tree.status(path) else { return false }
    let isPointer = [NodePaths.current, NodePaths.previous, NodePaths.staged].contains(path)
    guard isPointer else { return status.kind != .file }
    if try InstalledRelease.readID(at: path, in: tree) != nil { return false }
    // The run that holds the lock may just have removed it.
    return try tree.status(path) != nil
  }

  /// Creates the installer's directories. Another run may do so at the same time, as the lock is in one of them.
  private func createStateDirectories() throws(InstallerError) {
    let created = try tree.makeDirectories(NodePaths.sets)
    try tree.makeDirectories(NodePaths.releases)
    // The directory of the transaction log must survive a crash. The others are synced with their contents.
    if created.contains(NodePaths.stateDirectory) {
      try tree.sync(NodePaths.parent(of: NodePaths.stateDirectory))
    }
  }

  /// Finishes or undoes an interrupted transaction. If that fails, the services that it had stopped start anyway.
  private func recoverFiles() throws(InstallerError) -> RecoveryOutcome {
    do throws(InstallerError) {
      return try Recovery.run(in: tree)
    } catch {
      if context.options.managesUnits, !context.unsettledUnits.isEmpty {
        IdleUnits(context: context).startWithoutWaiting()
      }
      throw error
    }
  }

  /// Logs a warning if an interrupted run was finished or undone.
  private func logRecovery(_ outcome: RecoveryOutcome) throws(InstallerError) {
    guard outcome == .undone || outcome == .finished else { return }
    let action = outcome == .undone ? "undid" : "finished"
    let title = try context.releases.loadActiveTitle()
    context.console.log(.warning, "\(action) an interrupted run; installed: \(title)")
  }
}
