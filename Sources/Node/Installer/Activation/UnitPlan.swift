internal import Bundles
internal import InstallerCalls

/// Sorts the units into those that stop, reload, start and wait when one release replaces another.
final class UnitPlan {
  let old: InstalledRelease?
  let new: InstalledRelease
  let isRollback: Bool
  /// The units that this run or an interrupted one has recorded as about to stop or restart.
  let unsettled: [String]
  /// The units of the packages that apt has removed.
  let uninstalled: [String]
  /// The units that the new release does not have, sorted by name.
  let removed: [String]
  /// The units whose running processes are out of date.
  let stale: Set<String>
  /// The running daemons for which a reload is enough.
  let reloading: [ReleaseUnit]
  /// The units outside the release that have to read its settings, such as sshd.
  let systemReloads: [String]
  /// The units that start or restart now, without the firewall.
  let starting: [ReleaseUnit]
  /// The firewall's unit, if it starts or restarts.
  let firewall: [ReleaseUnit]
  /// The changed units that `--only` leaves for later.
  let deferred: [ReleaseUnit]

  /// Plans from the change, the records of interrupted runs and the units' states. `idleUnits` start even if unchanged.
  init(
    from old: InstalledRelease?, to new: InstalledRelease, change: ReleaseChange?, idleUnits: [String],
    isRollback: Bool, activation: Activation
  ) {
    let context = activation.context
    self.old = old
    self.new = new
    self.isRollback = isRollback
    unsettled = context.unsettledUnits.restarts
    uninstalled = context.tree.readWords(in: NodePaths.removedUnits).flatMap { $0 }
    let staying = Set(new.stayingUnits)
    let oldUnits = old?.managedUnits ?? []
    removed = Set(oldUnits + unsettled + new.manifest.host.masks + uninstalled).subtracting(staying).sorted()

    let reloads = Set((change?.reloads ?? []) + context.unsettledUnits.reloads)
    var restarts = Set((change?.restarts ?? []) + unsettled)
    context.serviceManager.prefetchStatus(of: new.units.names)
    reloading = new.units.filter { unit in
      unit.role == .daemon && reloads.contains(unit.name) && !restarts.contains(unit.name)
        && context.serviceManager.state(of: unit.name) == "active"
    }
    // A unit that is not running cannot reload.
    restarts.formUnion(reloads.subtracting(reloading.names))
    stale = restarts
    systemReloads = reloads.subtracting(staying).sorted()

    let changed = new.units.filter { restarts.contains($0.name) || idleUnits.contains($0.name) }
    let services = changed.filter { $0.role != .firewall }
    let onlyUnits = isRollback ? [] : activation.options.onlyUnits
    firewall = changed.filter { $0.role == .firewall }
    starting = services.filter { onlyUnits.isEmpty || onlyUnits.contains($0.name) }
    deferred = services.filter { !onlyUnits.isEmpty && !onlyUnits.contains($0.name) }
  }

  /// Returns the starting units that are stopped first and then started together, so that systemd orders them.
  ///
  /// These are all of them if they may wait for other nodes, as an old process would otherwise be taken for the new one.
  func unitsStartingTogether() -> [ReleaseUnit] {
    if isRollback || new.manifest.formsQuorum { return starting }
    return starting.filter { unit in starting.contains { unit.startsAfter($0) || $0.startsAfter(unit) } }
  }

  /// Returns whether a unit has a port in the old release that it does not have in the new one.
  func givesUpPort(_ unit: ReleaseUnit) -> Bool {
    (old?.manifest.ports ?? []).contains { oldPort in
      guard UnitText.runs(unit.definition, as: oldPort.unit) || unit.name == oldPort.socket else {
        return false
      }
      return !new.manifest.ports.contains { port in
        port.numbers == oldPort.numbers && port.transport == oldPort.transport && port.unit == oldPort.unit
      }
    }
  }
}
