internal import Bundles
internal import InstallerCalls

/// Reads and lifts the holds with which a rollout keeps old programs away from migrated data.
struct OneWayHolds {
  let tree: NodeTree

  /// Returns the holds that keep a release from starting units.
  func load(of release: InstalledRelease) throws(InstallerError) -> [OneWayHold] {
    var holds: [OneWayHold] = []
    for path in try findDropIns() {
      holds += (try tree.readLines(in: path) ?? []).compactMap(OneWayHold.init(line:))
    }
    return holds.filter { release.id.hasPrefix($0.release) }
  }

  /// Returns the held units of a release, and those that require them. Nobody waits for these to start.
  func findBlockedUnits(of release: InstalledRelease) throws(InstallerError) -> [String] {
    let holds = try load(of: release)
    guard !holds.isEmpty else { return [] }
    let heldUnits = release.units.filter { unit in holds.contains { $0.unit == unit.name } }
    return UnitTable(release.manifest.units).effect(on: heldUnits.map { $0.definition.name }).restarts
  }

  /// Lifts all holds if the operator skips their rule. Otherwise, throws if a release must not start one of these units.
  func requireStartable(_ units: [String], of release: InstalledRelease, options: GlobalOptions)
    throws(InstallerError)
  {
    if options.skips(.oneWay) { return try liftAll() }
    guard let hold = try load(of: release).first(where: { units.contains($0.unit) }) else { return }
    throw InstallerError(rule: .oneWay, hold.explanation, help: "install a later release instead")
  }

  /// Removes every hold. systemd notices that when it next reloads its unit files.
  func liftAll() throws(InstallerError) {
    for path in try findDropIns() {
      try LoadedUnits(tree: tree).invalidate()
      try tree.remove(path)
      try tree.removeEmptyFolder(NodePaths.parent(of: path))
    }
  }

  private func findDropIns() throws(InstallerError) -> [String] {
    guard try tree.find(NodePaths.unitControl)?.kind == .directory else { return [] }
    var paths: [String] = []
    for name in try tree.list(NodePaths.unitControl) where name.hasSuffix(".d") {
      let path = "\(NodePaths.unitControl)/\(name)/\(OneWayHold.fileName)"
      if try tree.find(path) != nil { paths.append(path) }
    }
    return paths
  }
}
