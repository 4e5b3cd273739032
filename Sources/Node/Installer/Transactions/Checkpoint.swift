internal import Bundles
internal import InstallerCalls

/// The state to return to if a transaction fails before the new release's units are started.
struct Checkpoint {
  private let context: InstallerContext
  private let releaseID: String?
  private let wereUnitsSettled: Bool

  /// Remembers the active release, and whether an earlier run has left units to be started.
  init(activeRelease: InstalledRelease?, in context: InstallerContext) {
    self.context = context
    releaseID = activeRelease?.id
    wereUnitsSettled = context.unsettledUnits.isEmpty
  }

  /// Undoes the open transaction, starts the units that were stopped for it, and returns the error to report.
  ///
  /// That is the original error even if the rollback fails too. Its exit status then tells which release is active.
  func rollBack(after cause: InstallerError, releasingUnitHolds: Bool = false) -> InstallerError {
    let tree = context.tree
    do throws(InstallerError) {
      try ReleaseTransaction(tree).rollBack(to: releaseID)
      _ = try Recovery.run(in: tree)
      try tree.removeTree(NodePaths.overwrittenLines)
    } catch {
      let hasSwitched = ignoringIOErrors { () throws(InstallerError) in
        try InstalledRelease.readID(at: NodePaths.current, in: tree) != releaseID
      }
      return cause.replacing(
        code: hasSwitched == true ? .recoveredNew : cause.code,
        message: cause.message
          + "; the rollback failed too (\(error.message)): run `imagegen-install recover`")
    }
    if releasingUnitHolds { UnitHolds(context: context).releaseAll() }
    if wereUnitsSettled { startStoppedUnits() }
    return cause
  }

  /// Starts the units that were stopped for the switch, without waiting, and clears the record of pending restarts.
  private func startStoppedUnits() {
    let unsettled = context.unsettledUnits
    if !unsettled.isEmpty { IdleUnits(context: context).startWithoutWaiting(among: unsettled.restarts) }
    unsettled.clear()
  }
}
