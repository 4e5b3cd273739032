internal import Bundles
internal import InstallerCalls

/// Stops, reloads and starts the systemd units of a `UnitPlan`, once the new release's files are in place.
final class UnitTransition {
  /// The wait after callers have reloaded. A reload is often only a signal, and requests are still on their way.
  private static let drainMilliseconds: Int = 3000

  private let plan: UnitPlan
  private let activation: Activation
  private let droppedPorts: DroppedPorts?
  private let startingTogether: [ReleaseUnit]
  /// The units whose processes are still out of date.
  private var stale: Set<String>

  private var context: InstallerContext { activation.context }
  private var tree: NodeTree { context.tree }
  private var manager: ServiceManager { context.serviceManager }
  private var new: InstalledRelease { plan.new }
  private var files: ServiceFiles { .init(context: context, release: new) }

  init(plan: UnitPlan, activation: Activation, droppedPorts: DroppedPorts?) {
    self.plan = plan
    self.activation = activation
    self.droppedPorts = droppedPorts
    startingTogether = plan.unitsStartingTogether()
    stale = plan.stale
  }

  /// Stops, reloads and starts the planned units, and waits until they pass their liveness checks.
  func run() throws(InstallerError) {
    try reloadCallersFirst()
    let haveHoldsChanged = try updateHolds()
    let target = try ReleaseTarget.write(wanting: startingTogether, in: tree)
    try reloadUnitFiles(isForced: haveHoldsChanged || target == .written)
    try prepareSystem()
    try updateFirewall()
    try startMovedUnitsFirst()
    try stopStaleUnits()
    let watch = try makeWatch()
    resetFailures()
    try reloadDaemons()
    try startUnits(through: target)
    startPackageUnits()
    try watch.waitUntilLive()
    try reopenDroppedPorts()
    context.unsettledUnits.clear()
    if !plan.deferred.isEmpty { context.unsettledUnits.add(restarts: plan.deferred.names) }
  }

  /// Reloads the units of `--reload-first`, so that they send no more requests to the units that are about to stop.
  ///
  /// Failures are ignored, because the usual reload follows and shows whether a unit accepts its files.
  private func reloadCallersFirst() throws(InstallerError) {
    let callers = plan.reloading.filter { activation.options.unitsToReloadFirst.contains($0.name) }
    guard let old = plan.old, !plan.removed.isEmpty, !callers.isEmpty else { return }
    try files.renderFiles(readBy: callers)
    files.touchFiles(changedSince: old)
    manager.attempt(["reload"] + callers.names)
    tree.calls.pause(milliseconds: Self.drainMilliseconds)
  }

  /// Keeps the units that `--only` leaves for later from starting, or lets all units start again in a rollback.
  ///
  /// Returns whether systemd has to reload its unit files.
  private func updateHolds() throws(InstallerError) -> Bool {
    let holds = UnitHolds(context: context)
    if plan.isRollback {
      holds.releaseAll()
      return true
    }
    do throws(InstallerError) {
      return try holds.hold(plan.deferred.names, of: new, startingOnly: activation.options.onlyUnits)
    } catch {
      throw InstallerError(.rolledBack, error.message, cause: error)
    }
  }

  /// Stops the removed units and makes systemd read the unit files, unless it has loaded the same ones already.
  private func reloadUnitFiles(isForced: Bool) throws(InstallerError) {
    let loadedUnits = LoadedUnits(tree: tree)
    if isForced || !plan.removed.isEmpty || plan.old === new || !loadedUnits.areUpToDate(with: new) {
      try UnitReload(context: context).run(
        removing: plan.removed, of: plan.old, keepingStopped: new.manifest.host.masks + plan.uninstalled)
      if context.isRunningSystem { loadedUnits.recordReload(of: new) }
    }
    if !plan.uninstalled.isEmpty {
      _ = ignoringIOErrors { () throws(InstallerError) in try tree.remove(NodePaths.removedUnits) }
    }
  }

  /// Provides the AppArmor profiles, directories, files and settings that the units need to start.
  private func prepareSystem() throws(InstallerError) {
    let settings = SystemSettings(context: context, old: plan.old, new: new, isRollback: plan.isRollback)
    try settings.reloadConfinement()
    try files.createDirectories()
    try files.updateDataOwners(isRollback: plan.isRollback)
    try settings.updateGroupsAndDirectories()
    // The tasks of a deferred service run before it starts, and read its files.
    try files.renderFiles(readBy: plan.firewall + plan.starting + plan.deferred + plan.reloading)
    try FileCommands(context: context, old: plan.old, new: new).run(isRollback: plan.isRollback)
    try settings.apply(reloading: plan.systemReloads)
  }

  /// Loads changed firewall rules. They do not close a port that only an old process listens on, so that one stops first.
  private func updateFirewall() throws(InstallerError) {
    guard !plan.firewall.isEmpty else { return }
    try stop(plan.starting.filter(plan.givesUpPort))
    let changing = (plan.starting + plan.deferred).names + new.packageUnits.filter(plan.unsettled.contains)
    let listeners = try droppedPorts?.requireNoListeners(except: changing + plan.reloading.names) ?? []
    let lingering = listeners.filter(changing.contains)
    if !lingering.isEmpty { try manager.run(["stop"] + lingering, extraSeconds: new.units.stopSeconds) }
    try manager.run(["reload-or-restart"], on: plan.firewall)
    try droppedPorts?.close()
  }

  /// Starts the units of `--start-first` and waits for them, unless one of them has to follow another changing unit.
  private func startMovedUnitsFirst() throws(InstallerError) {
    let early = plan.starting.filter { unit in
      activation.options.unitsToStartFirst.contains(unit.name) && manager.state(of: unit.name) == "inactive"
    }
    let later = (plan.starting + plan.reloading).filter { !early.names.contains($0.name) }
    guard !early.isEmpty, !early.contains(where: { later.contains(where: $0.startsAfter) }) else { return }
    let watch = UnitWatch(
      activation: activation, release: new, starting: early, reloading: [], previousUnits: [],
      isRollback: false)
    try manager.run(["start", "--no-block"], on: early)
    do throws(InstallerError) {
      try watch.waitUntilLive()
    } catch {
      guard plan.isRollback else { throw error }
      context.console.log(.warning, error.message)
    }
    stale.subtract(early.names)
  }

  /// Stops the out-of-date units that must restart as a group, and the dependants that `--only` leaves for later.
  private func stopStaleUnits() throws(InstallerError) {
    // systemd would restart these with the unit that they require, before their turn.
    let dependants = plan.deferred.filter { dependant in
      plan.starting.contains { unit in
        stale.contains(unit.name) && dependant.startsAfter(unit) && manager.state(of: unit.name) == "active"
      }
    }
    try stop(dependants + startingTogether.filter { stale.contains($0.name) })
  }

  /// Returns a watch that can wait for the starting and reloading units. It has to be made before they start.
  private func makeWatch() throws(InstallerError) -> UnitWatch {
    let blockedUnits = try OneWayHolds(tree: context.tree).findBlockedUnits(of: new)
    return UnitWatch(
      activation: activation, release: new,
      starting: plan.starting.filter {
        (!plan.isRollback || $0.role != .step) && !blockedUnits.contains($0.name)
      },
      reloading: plan.reloading, previousUnits: plan.isRollback ? [] : plan.old?.managedUnits ?? [],
      isRollback: plan.isRollback)
  }

  /// Resets systemd's restart counters, as crashes of the other release would otherwise count for this one.
  private func resetFailures() {
    let areAllClean = plan.starting.allSatisfy { unit in
      let status = manager.status(of: unit.name)
      return unit.role == .daemon && !unit.definition.isExisting && status.state == "active"
        && status.restartCount == 0
    }
    if !areAllClean { manager.attempt(["reset-failed"] + plan.starting.names) }
  }

  /// Makes the daemons that keep running read their changed files.
  private func reloadDaemons() throws(InstallerError) {
    if let old = plan.old, !plan.reloading.isEmpty { files.touchFiles(changedSince: old) }
    for unit in plan.reloading {
      if unit.name == BundleManifest.HostChanges.sshUnit {
        try manager.reloadSSH()
      } else {
        try manager.run(["reload"], on: [unit])
      }
    }
  }

  /// Asks systemd to start or restart the release's changed units, without waiting for them.
  private func startUnits(through target: ReleaseTarget) throws(InstallerError) {
    let independent = plan.starting.filter { unit in !startingTogether.contains { $0 === unit } }
    try manager.run(["start", "--no-block"] + target.unitNames, on: startingTogether)
    try manager.run(["restart", "--no-block"], on: independent.filter { stale.contains($0.name) })
    try manager.run(["start", "--no-block"], on: independent.filter { !stale.contains($0.name) })
  }

  /// Starts the units of new packages, and restarts those that are no longer a service of the release.
  private func startPackageUnits() {
    let oldUnits = plan.old?.managedUnits ?? []
    let added = new.packageUnits.filter { plan.unsettled.contains($0) || !oldUnits.contains($0) }
    let previousServices = added.filter { plan.old?.units.names.contains($0) == true }
    if !previousServices.isEmpty { manager.attempt(["try-restart", "--no-block"] + previousServices) }
    let enabled = added.filter(new.startsAtBoot)
    if !enabled.isEmpty { manager.attempt(["start", "--no-block"] + enabled) }
  }

  /// Removes the temporary firewall rules for the ports that the release drops, and throws if a unit still listens on one.
  private func reopenDroppedPorts() throws(InstallerError) {
    guard let droppedPorts else { return }
    try droppedPorts.requireNoListeners()
    try manager.run(["reload"], on: plan.firewall)
  }

  private func stop(_ units: [ReleaseUnit]) throws(InstallerError) {
    try manager.run(["stop"], on: units, extraSeconds: units.stopSeconds)
  }
}
