internal import Bundles
internal import InstallerCalls

/// The record of the units that the host ran before a release took them over or masked them. They run again when it goes.
struct HostUnits {
  let context: InstallerContext

  private var tree: NodeTree { context.tree }

  /// Returns the recorded units. If the record is unreadable, it returns sshd, so that no rollback locks the operator out.
  func load() -> [String] {
    let names = ignoringIOErrors { () throws(InstallerError) in
      try tree.readLines(in: NodePaths.hostUnits) ?? []
    }
    return names ?? [BundleManifest.HostChanges.sshUnit]
  }

  /// Throws if the node cannot read which units of the host and of packages must keep running.
  ///
  /// With `mayReset`, it replaces an unreadable record instead.
  func requireReadableRecords(mayReset: Bool) throws(InstallerError) {
    guard context.isRunningSystem else { return }
    for path in [NodePaths.hostUnits, NodePackages.enabledUnitsRecord] {
      do throws(InstallerError) {
        _ = try tree.readLines(in: path)
      } catch {
        guard mayReset else {
          throw InstallerError(
            rule: .edit,
            "cannot read which units have to go on running: " + (error.errno?.text ?? error.message),
            subject: "/" + path, help: "restore that file, or install a new release with --skip ND041")
        }
        try tree.writeRecord(path == NodePaths.hostUnits ? load() : [], in: path)
      }
    }
  }

  /// Records the units that the host is running by itself, and that a release is about to take over or mask.
  func recordUnits(takenOverBy manifest: BundleManifest) throws(InstallerError) {
    guard context.isRunningSystem else { return }
    let active = try context.releases.loadActive()
    // The units of a damaged release must not be mistaken for the host's.
    if active == nil, try tree.link(NodePaths.current) != nil { return }
    let recorded = load()
    let releaseUnits = (active?.units.names ?? []) + (active?.packageUnits ?? [])
    var candidates = manifest.host.masks
    for unit in manifest.units where unit.isExisting || (unit.role != .job && unit.role != .step) {
      // A unit that the release would replace counts too, unless it comes from a release that cannot be read.
      let path = NodePaths.unitDirectory + unit.name
      if try tree.link(path) != NodePaths.linkTarget(for: path) { candidates += unit.startedNames }
    }
    let unknown = candidates.filter { !recorded.contains($0) && !releaseUnits.contains($0) }
    let running = context.serviceManager.activeUnits(among: unknown)
    if !running.isEmpty { try tree.writeRecord(recorded + running, in: NodePaths.hostUnits) }
  }
}
