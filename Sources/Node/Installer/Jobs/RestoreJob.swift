internal import Bundles
internal import InstallerCalls

/// The node's part in a restore. `stage --restore` orders it, and the task runs between `restore` and `restored`.
struct RestoreJob {
  private typealias RestorableData = BundleManifest.RestorableData

  let context: InstallerContext
  /// The directories and database units to restore.
  let names: [String]

  private var tree: NodeTree { context.tree }
  private var script: RestoreScript { .init(context: context) }

  /// Runs `restore`: prints the names that wait for a restore, and empties the directories among them.
  func begin() throws(InstallerError) -> ExitCode {
    try ExclusiveAccess(context: context).runOnInstalledNode { () throws(InstallerError) in
      let release = try loadWaitingRelease()
      let data = try findUnrestoredData(of: release)
      try stopPackageUnits(writingTo: data, of: release)
      try script.setAsideFiles(of: data)
      try script.createDirectories(of: data)
      for item in data { context.console.writeOutput(Array((item.name + "\n").utf8)) }
      return .done
    }
  }

  /// Runs `restored`: gives the restored files to their services, and lets those start.
  func finish() throws(InstallerError) -> ExitCode {
    try ExclusiveAccess(context: context).runOnInstalledNode { () throws(InstallerError) in
      let release = try loadWaitingRelease()
      let data = try findUnrestoredData(of: release)
      if let unknown = names.first(where: { name in !data.contains { $0.name == name } }) {
        throw InstallerError(
          .layout, "no restore of \(unknown) is under way", help: "name what ND065 has named")
      }
      if data.allSatisfy({ $0.unit == nil }), try !script.hasAnyFile(in: data) {
        throw InstallerError(.layout, "the restore has left no file in \(names.joined(separator: ", "))")
      }
      try script.transferOwnership(of: data.filter { $0.unit == nil }.map { $0.name }, toServicesOf: release)
      var record = try RestoreRecord(tree)
      try record.setState(of: data) { $0.unit == nil ? .restored : .present }
      return .done
    }
  }

  /// Returns the release that restored data is for: the staged one, or else the active one.
  private func loadWaitingRelease() throws(InstallerError) -> InstalledRelease {
    if let staged = try InstalledRelease.load(at: NodePaths.staged, in: tree) { return staged }
    if let active = try context.releases.loadActive() { return active }
    throw InstallerError(.layout, "no release waits for its data", help: "run `stage BUNDLE --restore` first")
  }

  /// Returns the named data whose restore was ordered and has not succeeded yet.
  private func findUnrestoredData(of release: InstalledRelease) throws(InstallerError) -> [RestorableData] {
    try RestoreRecord(tree).unfinishedRestores(for: release).filter { names.contains($0.name) }
  }

  /// Stops the units of packages that run by themselves in these directories, as they would overwrite the restored files.
  private func stopPackageUnits(
    writingTo data: [RestorableData], of release: InstalledRelease
  ) throws(InstallerError) {
    // If the task needs a running database, the new release is active already, but its other units are still the host's.
    let active = try context.releases.loadActive()
    let serving = active?.id == release.id ? [] : active?.units.names ?? []
    let spared = serving + [BundleManifest.HostChanges.sshUnit]
    let writers = release.units.filter { unit in
      guard unit.definition.isExisting, !spared.contains(unit.name) else { return false }
      let dropInPath = NodePaths.unitDirectory + BundleManifest.Unit.dropIn(of: unit.name)
      let dropIn = release.readFileIfPossible(at: dropInPath, in: tree) ?? []
      return UnitText.writablePaths(in: dropIn).contains { path in data.contains { $0.name == path } }
    }
    guard context.isRunningSystem, !writers.isEmpty else { return }
    for name in context.serviceManager.activeUnits(among: writers.names) {
      context.console.log(.warning, "stops \(name) until its data is restored", about: name)
      do throws(InstallerError) {
        try context.serviceManager.run(["stop", name], extraSeconds: writers.stopSeconds)
      } catch {
        throw InstallerError(.manager, error.message, subject: name)
      }
    }
  }
}
