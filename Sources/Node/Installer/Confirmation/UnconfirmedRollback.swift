internal import Bundles
internal import InstallerCalls

/// Rolls back a release that is not confirmed, by undoing its open transaction as if that had been interrupted.
struct UnconfirmedRollback {
  private static let pollMilliseconds: Int = 1000

  let activation: Activation

  private var context: InstallerContext { activation.context }
  private var tree: NodeTree { context.tree }

  /// Returns to the previous release at once, and returns the exit status. The caller holds the installer's lock.
  func run() throws(InstallerError) -> ExitCode {
    let unconfirmed = try context.releases.requireActive()
    let previous = try Recovery.loadPreviousRelease(in: tree)
    let change = previous?.change(from: unconfirmed, in: tree)
    if context.options.managesUnits {
      context.unsettledUnits.recordSwitch(
        from: unconfirmed, to: previous, editedPaths: findReturningEdits(of: previous))
      activation.stopUnits(of: unconfirmed, missingFrom: previous)
    }
    try restorePointer(to: previous)
    // The foreign files that the release has replaced must be back before any service starts.
    let recovery = ignoringIOErrors { () throws(InstallerError) in try Recovery.run(in: tree) }
    let rollback = PermanentRollback(activation: activation, abandoned: unconfirmed, restored: previous)
    return rollback.finish(change: change) { () throws(InstallerError) in
      if recovery == nil { _ = try Recovery.run(in: tree) }
    }
  }

  /// Waits until the time is up, and rolls back unless the release was confirmed. `ConfirmationUnit` runs this.
  ///
  /// An installation that is under way restarts the countdown when it ends.
  func runAfterCountdown() throws(InstallerError) -> ExitCode {
    while try tree.status(NodePaths.unconfirmed) != nil {
      // There is no countdown right after a boot, or while the release is not active yet.
      let remaining = try PendingConfirmation.load(in: tree)?.remainingMilliseconds(in: tree) ?? 0
      if remaining == 0, let status = try runIfExpired() { return status }
      tree.calls.pause(
        milliseconds: remaining == 0 ? Self.pollMilliseconds : min(Self.pollMilliseconds, remaining))
    }
    return .done
  }

  /// Locks the node and rolls back if the time to confirm is up. Returns `nil` if time is left or the lock is taken.
  private func runIfExpired() throws(InstallerError) -> ExitCode? {
    let access = ExclusiveAccess(context: context, ignoresLease: true)
    var hasTimeLeft = false
    do throws(InstallerError) {
      let status = try access.run { _ throws(InstallerError) in
        guard let confirmation = try PendingConfirmation.load(in: tree) else {
          // The release was confirmed, or its run was interrupted before the switch.
          if context.unsettledUnits.isEmpty { return .done }
          return activation.ensureRunning(try context.releases.loadActive())
        }
        hasTimeLeft = try resumeCountdown(of: confirmation) != 0
        return hasTimeLeft ? .done : try run()
      }
      return hasTimeLeft ? nil : status
    } catch {
      guard error.code == .busy else { throw error }
      return nil
    }
  }

  /// Returns the milliseconds that are left to confirm, after renewing the countdown if the node has rebooted.
  private func resumeCountdown(of confirmation: PendingConfirmation) throws(InstallerError) -> Int {
    if let remaining = try confirmation.remainingMilliseconds(in: tree) { return remaining }
    return try confirmation.renewAfterReboot(in: tree)
  }

  /// Points the link /etc/imagegen/current at the previous release again.
  private func restorePointer(to previous: InstalledRelease?) throws(InstallerError) {
    do throws(InstallerError) {
      try ReleaseTransaction(tree).rollBack(to: previous?.id)
    } catch {
      // Once the pointer has moved, the services have to follow it.
      guard try InstalledRelease.readID(at: NodePaths.current, in: tree) == previous?.id else { throw error }
      try tree.sync(NodePaths.stateDirectory)
    }
  }

  /// Returns the paths whose local edits the unconfirmed release has replaced. A rollback brings those edits back.
  private func findReturningEdits(of previous: InstalledRelease?) -> [String] {
    guard let previous else { return [] }
    let edits = ignoringIOErrors { () throws(InstallerError) -> [String] in
      var renamed: [String] = []
      for case .rename(let path, _) in try TransactionLog(tree).readRecords() ?? []
      where previous.links[path] != nil || previous.owns(dropIn: path) { renamed.append(path) }
      return try renamed + ReleaseIntegrity(of: previous, in: context).findEditedPaths()
    }
    return edits ?? []
  }
}
