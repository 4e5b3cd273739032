internal import Bundles
internal import InstallerCalls

/// `install`: checks, writes and activates a release, and rolls back if its services fail.
struct InstallJob {
  let context: InstallerContext
  let options: InstallOptions
  let activationOptions: ActivationOptions

  private var tree: NodeTree { context.tree }
  private var activation: Activation { .init(context: context, options: activationOptions) }

  /// Installs the bundle under the lock. If it is already active, only starts the units that are not running.
  func run() throws(InstallerError) -> ExitCode {
    try IncomingBundle.openAndLockNode(options, in: context) { incoming throws(InstallerError) in
      if try incoming.loadStagedRelease() == nil { try incoming.verifyBeforeStaging() }
      let active = try context.releases.loadActive()
      if let active, try incoming.isAlreadyInstalled(as: active) {
        try OneWayHolds(tree: context.tree).requireStartable(
          active.units.names, of: active, options: context.options)
        try DataRequirements(incoming: incoming).applyDataChoice()
        return activation.ensureRunning(active)
      }
      switch try ReleasePreparation(incoming: incoming, active: active).run() {
      case .rejected(let status): return status
      case .ready(let prepared): return try install(prepared, replacing: active)
      }
    }
  }

  /// Switches the node to a release that has passed the checks, and returns the exit status.
  private func install(
    _ prepared: PreparedRelease, replacing old: InstalledRelease?
  ) throws(InstallerError) -> ExitCode {
    let new = prepared.release
    let conflicts = FileConflicts(context: context, old: old, new: new)
    let foreignFiles = try conflicts.findForeignFiles()
    let hiddenNames = try conflicts.findFilesToHide()
    let checkpoint = Checkpoint(activeRelease: old, in: context)
    let releaseSwitch = ReleaseSwitch(from: old, to: new, previousID: old?.id, activation: activation)
    do throws(InstallerError) {
      try releaseSwitch.begin(
        isAlreadyStaged: prepared.isStaged, settingAside: foreignFiles, hiding: hiddenNames)
      if !prepared.isStaged { try prepared.write() }
      try recordDatabases(of: new)
      try holdUnitsForRestore(from: old, to: new)
      let editedPaths = try ReleaseIntegrity.findOverwrittenEdits(of: old, in: context)
      try releaseSwitch.switchFiles(editedPaths: editedPaths, overwrittenEntries: options.overwrittenEntries)
      try revokeRemovedKeys(from: old, to: new)
    } catch {
      throw checkpoint.rollBack(after: error, releasingUnitHolds: options.dataChoice == .restore)
    }
    context.releases.refillDiskReserve()
    let droppedPorts = context.isRunningSystem ? DroppedPorts(from: old, to: new, in: tree) : nil
    let status = releaseSwitch.activate(droppedPorts: droppedPorts)
    return status == .done ? prepared.checkStatus : status
  }

  /// Records that the release's databases are present on this node, as they may serve from the switch on.
  private func recordDatabases(of release: InstalledRelease) throws(InstallerError) {
    var record = try RestoreRecord(tree)
    try record.markDatabasesPresent(of: release.manifest)
  }

  /// Keeps the changed units from starting until their data is restored. From the switch on, a boot would start them.
  private func holdUnitsForRestore(
    from old: InstalledRelease?, to new: InstalledRelease
  ) throws(InstallerError) {
    guard options.dataChoice == .restore else { return }
    let restarts = new.change(from: old, in: tree).restarts
    try UnitHolds(context: context).hold(restarts, of: new, startingOnly: activationOptions.onlyUnits)
  }

  /// Disables the SSH keys that the new release drops in their users' own `authorized_keys` too.
  private func revokeRemovedKeys(
    from old: InstalledRelease?, to new: InstalledRelease
  ) throws(InstallerError) {
    try AuthorizedKeys.revoke(old?.manifest.logins(notIn: new.manifest) ?? [], in: tree)
  }
}
