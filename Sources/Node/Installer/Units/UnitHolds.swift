internal import Bundles
internal import InstallerCalls

/// Keeps units from starting before their turn, with a *hold*: a drop-in whose condition fails.
///
/// Not starting them is not enough: a unit that they require asks for them, and so does a boot.
struct UnitHolds {
  private static let volatileDirectory: String = "run/systemd/system.control"
  private static let dropInName: String = "imagegen-hold.conf"

  let context: InstallerContext

  private var tree: NodeTree { context.tree }

  /// Keeps the changing units that `--only` leaves for later from starting. Returns whether systemd has to reload.
  ///
  /// During a restore the holds outlast a reboot, and include all timers, so that none starts a backup.
  @discardableResult
  func hold(
    _ changing: [String], of release: InstalledRelease, startingOnly onlyUnits: [String]
  ) throws(InstallerError) -> Bool {
    let unrestored = try RestoreRecord(tree).unfinishedRestores(for: release).map { $0.name }
    let isRestoring = !unrestored.isEmpty
    if isRestoring, onlyUnits.isEmpty { throw DataRequirements.missingDataError(for: unrestored) }
    let essential = [BundleManifest.Unit.firewall, BundleManifest.HostChanges.sshUnit]
    let exempt = unitsNeeded(by: onlyUnits, in: release).names + essential
    let sockets = release.units.filter { $0.role == .socket }.names
    let held = release.units.filter { unit in
      if exempt.contains(unit.name) { return false }
      if isRestoring { return changing.contains(unit.name) || unit.role == .timer }
      // An open socket would ask for its service until systemd closes it.
      return changing.contains(unit.name) && context.isRunningSystem
        && context.serviceManager.activeUnits(among: unit.conduct.requires.filter(sockets.contains)).isEmpty
    }
    return try replaceHolds(with: held.names, outlastingReboot: isRestoring)
  }

  /// Removes all drop-ins that keep units from starting. A failure is only a warning, as nothing may stop a rollback.
  func releaseAll() {
    do throws(InstallerError) {
      _ = try replaceHolds(with: [], outlastingReboot: false)
    } catch {
      context.console.log(.warning, error.message)
    }
  }

  /// Returns the named units and all that they require, or every unit if none is named.
  private func unitsNeeded(by names: [String], in release: InstalledRelease) -> [ReleaseUnit] {
    var needed = release.units.filter { names.isEmpty || names.contains($0.name) }
    func isMissingRequirement(_ unit: ReleaseUnit) -> Bool {
      !needed.contains { $0 === unit }
        && needed.contains { $0.conduct.requires.contains(unit.definition.name) }
    }
    while let requirement = release.units.first(where: isMissingRequirement) { needed.append(requirement) }
    return needed
  }

  /// Keeps these units, and no others, from starting. Returns whether it has written or removed a drop-in.
  private func replaceHolds(with units: [String], outlastingReboot: Bool) throws(InstallerError) -> Bool {
    let holdDirectory = outlastingReboot ? NodePaths.unitControl : Self.volatileDirectory
    let dropIns = units.map { "\(holdDirectory)/\($0).d/\(Self.dropInName)" }
    for path in dropIns {
      try tree.makeDirectories(NodePaths.parent(of: path))
      try tree.writeRecord(["# Written by imagegen-install.", "[Unit]", "ConditionPathExists=!/"], in: path)
    }
    if outlastingReboot { try tree.syncAll("etc") }
    var hasChanged = !dropIns.isEmpty
    for directory in [NodePaths.unitControl, Self.volatileDirectory]
    where try tree.find(directory)?.kind == .directory {
      for name in try tree.list(directory) {
        let path = "\(directory)/\(name)/\(Self.dropInName)"
        guard try tree.find(path) != nil, !dropIns.contains(path) else { continue }
        try tree.remove(path)
        try tree.removeEmptyFolder(NodePaths.parent(of: path))
        try tree.removeEmptyFolder(directory)
        hasChanged = true
      }
    }
    return hasChanged
  }
}
