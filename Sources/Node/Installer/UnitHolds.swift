internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// Keeps units from starting before their turn. Not to start them is not enough: a unit that they require asks for them,
/// and so does a boot.
struct UnitHolds {
  let tree: NodeTree

  private static let volatile: String = "run/systemd/system.control"
  private static let name: String = "imagegen-hold.conf"

  /// Holds these units and no others. Returns whether systemd has to read its units again.
  ///
  /// - Parameter isLasting: Whether they stay held after a reboot.
  @discardableResult
  func set(_ units: [String], isLasting: Bool = false) throws(NodeFailure) -> Bool {
    let wanted: [String] = units.map {
      "\(isLasting ? Places.unitControl : Self.volatile)/\($0).d/\(Self.name)"
    }
    for path in wanted {
      try tree.makeFolders(Places.parent(path))
      try tree.record(["# Written by imagegen-install.", "[Unit]", "ConditionPathExists=!/"], in: path)
    }
    if isLasting { try tree.syncAll("etc") }
    var isChanged: Bool = !wanted.isEmpty
    for folder in [Places.unitControl, Self.volatile] where try tree.find(folder)?.kind == .directory {
      for path in try tree.list(folder).map({ "\(folder)/\($0)/\(Self.name)" })
      where try tree.find(path) != nil && !wanted.contains(path) {
        try tree.remove(path)
        try tree.removeEmptyFolder(Places.parent(path))
        try tree.removeEmptyFolder(folder)
        isChanged = true
      }
    }
    return isChanged
  }
}

extension Activation {
  /// Holds those of the changing units that `only` leaves for later. During a restore, that outlasts a reboot, and no
  /// timer may start a backup. Returns whether systemd has to read its units again.
  @discardableResult
  func hold(_ changing: [String], of release: InstalledRelease) throws(Refusal) -> Bool {
    let unfinished: [String] = try asRefusal { () throws(NodeFailure) in
      try RestoreRecord(tree).unfinished(for: release).map { $0.name }
    }
    guard unfinished.isEmpty || !only.isEmpty else { throw Refusal(lacking: unfinished) }
    var needed: [ReleaseUnit] = release.units.filter { only.isEmpty || only.contains($0.name) }
    while let more = release.units.first(where: { unit in
      !needed.contains { $0 === unit } && needed.contains { $0.conduct.requires.contains(unit.row.name) }
    }) {
      needed.append(more)
    }
    let free: [String] = needed.names + [BundleManifest.Unit.firewall, BundleManifest.HostChanges.sshUnit]
    let sockets: [String] = release.units.filter { $0.role == .socket }.names
    let held: [ReleaseUnit] = release.units.filter { unit in
      guard !free.contains(unit.name) else { return false }
      guard unfinished.isEmpty else { return changing.contains(unit.name) || unit.role == .timer }
      // An open socket would ask for its service until systemd closes it.
      return changing.contains(unit.name) && root == "/"
        && manager.active(among: unit.conduct.requires.filter(sockets.contains)).isEmpty
    }
    return try asRefusal { () throws(NodeFailure) in
      try UnitHolds(tree: tree).set(held.names, isLasting: !unfinished.isEmpty)
    }
  }

  /// For a way back, which nothing may stop.
  func releaseHolds() {
    do throws(NodeFailure) { try UnitHolds(tree: tree).set([]) } catch { console.say("WARN", error.message) }
  }
}
