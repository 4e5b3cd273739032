internal import Bundles
internal import InstallerCalls

/// One switch from a release to another, of both files and units. `install`, `secrets` and `rollback` share it.
///
/// Call `begin`, write the new release, then call `switchFiles` and `activate`.
final class ReleaseSwitch {
  private let activation: Activation
  private let old: InstalledRelease?
  private let new: InstalledRelease
  /// The release that the pointer `previous` names afterwards.
  private let previousID: String?
  private var transaction: ReleaseTransaction

  private var context: InstallerContext { activation.context }
  private var tree: NodeTree { context.tree }
  private var console: Console { context.console }

  init(from old: InstalledRelease?, to new: InstalledRelease, previousID: String?, activation: Activation) {
    self.activation = activation
    self.old = old
    self.new = new
    self.previousID = previousID
    transaction = ReleaseTransaction(activation.context.tree)
  }

  /// Starts the countdown of `--confirm-within`, if any, and opens the transaction.
  ///
  /// - Parameters:
  ///   - stagesRelease: Whether the new release is deleted if the transaction is undone.
  ///   - isAlreadyStaged: Whether an earlier `stage` has written the new release.
  ///   - foreignFiles: The host's files and local edits to rename to `PATH.before-imagegen`.
  ///   - hiddenNames: The dot-file names, by path, for files of packages or the old release that are in the way.
  func begin(
    stagesRelease: Bool = true, isAlreadyStaged: Bool = false, settingAside foreignFiles: Set<String> = [],
    hiding hiddenNames: [String: String] = [:]
  ) throws(InstallerError) {
    if let seconds = activation.options.confirmationSeconds {
      try ConfirmationUnit.arm(for: PendingConfirmation(releaseID: new.id, seconds: seconds), in: context)
    }
    try transaction.begin(
      from: old, to: new, stagesRelease: stagesRelease, isAlreadyStaged: isAlreadyStaged,
      settingAside: foreignFiles, hiding: hiddenNames, previousID: previousID)
  }

  /// Stops the units that the new release lacks, and makes its files the active ones.
  ///
  /// - Parameters:
  ///   - editedPaths: The files that were changed on the node and that the switch replaces.
  ///   - overwrittenEntries: The entries of `keep` whose lines are overwritten.
  ///   - isRollback: Whether a failure to preserve added files is only a warning.
  func switchFiles(
    editedPaths: [String] = [], overwrittenEntries: [String] = [], isRollback: Bool = false
  ) throws(InstallerError) {
    let managesUnits = context.options.managesUnits
    if old == nil || !editedPaths.isEmpty { try saveUnlistedTrees(isRollback: isRollback) }
    if isRollback { AbandonedData(context: context, old: old).warn(ifAbandonedBy: new) }
    let restarts = try OverwrittenLines(tree: tree).scheduleOverwrite(of: overwrittenEntries, for: new)
    if !managesUnits || transaction.changesUnitLinks || !editedPaths.isEmpty {
      try LoadedUnits(tree: tree).invalidate()
    }
    if managesUnits {
      // If the run is interrupted from here on, this record tells the next one which units to start.
      context.unsettledUnits.recordSwitch(from: old, to: new, editedPaths: editedPaths)
      if !restarts.isEmpty { context.unsettledUnits.add(restarts: restarts) }
      if let old { activation.stopUnits(of: old, missingFrom: new) }
    }
    try commit(isRollback: isRollback)
    if !managesUnits {
      try RenderedFiles(tree: tree, release: new).render(new.manifest.host.madeFiles, isFinal: true)
      try SystemSettings(context: context, old: old, new: new, isRollback: isRollback)
        .updateGroupsAndDirectories()
      try FileCommands(context: context, old: old, new: new).run(isRollback: isRollback)
    }
  }

  /// Starts the new release's units, rolls back if they fail, and returns the exit status.
  ///
  /// It ends the transaction unless the release still has to be confirmed.
  func activate(droppedPorts: DroppedPorts? = nil) -> ExitCode {
    do throws(InstallerError) {
      if context.options.managesUnits { try startUnits(droppedPorts: droppedPorts) }
    } catch {
      console.reportActivationError(error)
      return rollBack(after: error)
    }
    if let seconds = activation.options.confirmationSeconds {
      requestConfirmation(within: seconds)
      return .done
    }
    do throws(InstallerError) {
      try Recovery.recoverIfFailing(in: tree) { () throws(InstallerError) in try finishTransaction() }
    } catch {
      // The release is on the disk and stays. Only the cleanup is left.
      console.log(.error, "\(new.title) is active, but \(error.message): run `imagegen-install recover`")
      return .recoveredNew
    }
    console.log(.info, "\(new.title) is \(context.options.managesUnits ? "active" : "installed")")
    return .done
  }

  /// Removes what only the old release had, and ends the transaction.
  func finishTransaction() throws(InstallerError) {
    try transaction.finish(from: old, to: new, previousID: previousID)
  }

  /// Backs up the old release's directories whose file lists are damaged, so that files added there are not lost.
  private func saveUnlistedTrees(isRollback: Bool) throws(InstallerError) {
    do throws(InstallerError) {
      try UnlistedTrees(context: context).save(borrowingListsFrom: new)
    } catch {
      guard isRollback else { throw error }
      console.log(
        .warning, "files that were added to a damaged tree will go with its release: " + error.message,
        about: error.path.map { "/" + $0 })
    }
  }

  /// Points `current` at the new release, and moves there the files that were added to the old one's directories.
  private func commit(isRollback: Bool) throws(InstallerError) {
    guard let moveError = try transaction.commit(from: old, to: new) else { return }
    let message = "a file that was written beside a program cannot follow it: " + moveError.message
    guard isRollback else {
      throw InstallerError(moveError.code, message, help: "move or rename that file on the node")
    }
    console.log(.warning, message)
  }

  /// Starts, restarts and reloads units for the new release, and throws if they do not become healthy.
  private func startUnits(droppedPorts: DroppedPorts?) throws(InstallerError) {
    // A release is only confirmed if all its services run, including unchanged ones that were down before.
    let needsConfirmation = activation.options.confirmationSeconds != nil
    let idleUnits = needsConfirmation ? IdleUnits(context: context).find(in: new).map { $0.name } : []
    try activation.switchUnits(from: old, to: new, alsoStarting: idleUnits, droppedPorts: droppedPorts)
  }

  /// Restarts the countdown, and tells the operator how to keep the release.
  private func requestConfirmation(within seconds: Int) {
    _ = ignoringIOErrors { () throws(InstallerError) in try PendingConfirmation.startCountdown(in: tree) }
    let shortID = new.id.prefix(InstalledRelease.shortIDLength)
    console.log(
      .warning,
      "\(new.title) is active; run `imagegen-install confirm \(shortID)` within \(seconds) s to keep it")
  }

  /// Returns to the old release after the new one's units have failed, and returns the exit status.
  private func rollBack(after cause: InstallerError) -> ExitCode {
    let hasManagerFailed = cause.code == .manager
    let change = old?.change(from: new, in: tree)
    if !hasManagerFailed { activation.stopUnits(of: new, missingFrom: old) }
    do throws(InstallerError) {
      try transaction.rollBack(to: old?.id)
      _ = try Recovery.run(in: tree)
    } catch {
      console.log(.error, error.message)
      return .rollbackFailed
    }
    do throws(InstallerError) {
      if old == nil, hasManagerFailed {
        // A service manager that did not answer has started nothing.
        context.unsettledUnits.clear()
      } else {
        try activation.rollBackUnits(from: new, to: old, change: change)
      }
    } catch {
      console.reportActivationError(error)
      let message = old.map { "\($0.title) is installed again, but its services do not run" }
      console.log(.error, message ?? "removed \(new.title), but its services may still run")
      return .rollbackFailed
    }
    console.logRollback(from: new, to: old)
    return hasManagerFailed ? .manager : .rolledBack
  }
}
