internal import Bundles
internal import InstallerCalls

/// Brings the running units in line with a release. Its errors are logged with `Console.reportActivationError`.
struct Activation {
  let context: InstallerContext
  let options: ActivationOptions

  private var tree: NodeTree { context.tree }
  private var manager: ServiceManager { context.serviceManager }
  private var unsettled: UnsettledUnits { context.unsettledUnits }

  /// Stops the units that the next release lacks, before the switch, while they still have the files to stop with.
  ///
  /// It does nothing with `--reload-first`, whose units must load the next release's files before any unit stops.
  func stopUnits(of active: InstalledRelease, missingFrom next: InstalledRelease?) {
    let staying = context.hostUnits.load() + (next?.stayingUnits ?? [])
    let ending = active.units.filter { $0.keepsRunning && !staying.contains($0.name) }
    guard !ending.isEmpty, options.unitsToReloadFirst.isEmpty else { return }
    manager.refreshStatus(of: ending.names)
    let running = ending.filter { manager.state(of: $0.name) != "inactive" }
    if !running.isEmpty { manager.stopRemovedUnits(running.names, extraSeconds: running.stopSeconds) }
  }

  /// Stops the units that are gone, starts those that are new or changed, and waits until they are live.
  func switchUnits(
    from old: InstalledRelease?, to new: InstalledRelease, alsoStarting idleUnits: [String] = [],
    droppedPorts: DroppedPorts? = nil
  ) throws(InstallerError) {
    let plan = UnitPlan(
      from: old, to: new, change: new.change(from: old, in: tree), idleUnits: idleUnits, isRollback: false,
      activation: self)
    try UnitTransition(plan: plan, activation: self, droppedPorts: droppedPorts).run()
  }

  /// Runs the units of the restored release again, or removes all units if there is none.
  ///
  /// It does not wait for readiness: the services were ready before, and may now need nodes that are down. `change` must have
  /// been computed while both releases were on the disk.
  func rollBackUnits(
    from abandoned: InstalledRelease, to restored: InstalledRelease?, change: ReleaseChange?
  ) throws(InstallerError) {
    guard let restored else { return try removeUnits(of: abandoned) }
    let restarts = ignoringIOErrors { () throws(InstallerError) in
      try OverwrittenLines(tree: tree).scheduleRestore(for: restored)
    }
    if let restarts, !restarts.isEmpty { unsettled.add(restarts: restarts) }
    let plan = UnitPlan(
      from: abandoned, to: restored, change: change, idleUnits: [], isRollback: true, activation: self)
    // A rollback is never refused because of a port.
    try UnitTransition(plan: plan, activation: self, droppedPorts: nil).run()
  }

  /// Stops all units of a release whose files are gone, and gives the host its own units and settings back.
  func removeUnits(of release: InstalledRelease) throws(InstallerError) {
    let settings = SystemSettings(context: context, old: release, new: nil, isRollback: true)
    UnitHolds(context: context).releaseAll()
    try settings.reloadConfinement()
    try UnitReload(context: context).run(removing: release.managedUnits.sorted(), of: release)
    try settings.updateGroupsAndDirectories()
    try settings.apply(reloading: unsettled.reloads)
    // A unit that is still enabled without the release is the host's own, which the release had set aside.
    let remainingLinks = release.enablingLinks.keys.filter { path in
      ignoringIOErrors { () throws(InstallerError) in try tree.link(path) != nil } ?? false
    }
    let hostUnits = remainingLinks.map(NodePaths.lastComponent).sorted()
    if !hostUnits.isEmpty {
      manager.attempt(["reset-failed"] + hostUnits)
      try manager.run(["start", "--no-block"] + hostUnits)
    }
    unsettled.clear()
  }

  /// Starts the units of the active release that have failed or that an interrupted run has left, and logs the result.
  ///
  /// Returns `successStatus`, or `.unhealthy` if they do not run.
  func ensureRunning(_ release: InstalledRelease?, successStatus: ExitCode = .done) -> ExitCode {
    let title = release?.title ?? "no release"
    let managesUnits = context.options.managesUnits
    do throws(InstallerError) {
      if managesUnits, try startPendingUnits(of: release) {
        context.console.log(.info, "started the services of \(title)")
      } else if successStatus == .done {
        context.console.log(.info, "\(title) is already \(managesUnits ? "active" : "installed")")
      }
      return successStatus
    } catch {
      context.console.reportActivationError(error)
      context.console.log(.error, "\(title) is installed, but its services do not run")
      return .unhealthy
    }
  }

  /// Starts the units that should be running, and finishes interrupted restarts. Returns whether there were any.
  private func startPendingUnits(of release: InstalledRelease?) throws(InstallerError) -> Bool {
    let idleUnits = IdleUnits(context: context).find(in: release).map { $0.name }
    guard !idleUnits.isEmpty || !unsettled.isEmpty else { return false }
    if let release {
      try switchUnits(from: release, to: release, alsoStarting: idleUnits)
    } else {
      try UnitReload(context: context).run(removing: unsettled.restarts, of: nil)
      let settings = SystemSettings(context: context, old: nil, new: nil, isRollback: true)
      try settings.apply(reloading: unsettled.reloads)
      unsettled.clear()
    }
    return true
  }
}
