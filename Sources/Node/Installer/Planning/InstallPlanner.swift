internal import BundleReading
internal import Bundles
internal import Digests
internal import InstallerCalls

/// Works out what installing a bundle would change on the node.
struct InstallPlanner {
  let incoming: IncomingBundle
  let active: InstalledRelease?

  private var context: InstallerContext { incoming.context }
  private var bundle: OpenBundle { incoming.bundle }

  /// Returns the changes to files, units, data and packages. It writes nothing.
  func makePlan() throws(InstallerError) -> ReleasePlan {
    let overwrittenEntries = incoming.options.overwrittenEntries
    let editedPaths = try findRepairedEdits()
    let overwrittenFiles = OverwrittenLines.files(of: bundle.manifest, keepingAnyOf: overwrittenEntries)
    let overwrittenPaths = overwrittenFiles.map { $0.path }
    let effects = SwitchEffects(context: context, old: active)
    var plan = ReleasePlan()
    addFileChanges(rewriting: editedPaths + overwrittenPaths, to: &plan)
    mergeConvertedDirectories(in: &plan)
    effects.add(try findUnitChanges(editedPaths: editedPaths), leadingTo: bundle.manifest, to: &plan)
    addRestarts(forOverwritten: overwrittenPaths, to: &plan)
    plan.containerHosts = active?.containerHosts(among: plan.stops + plan.restarts, in: context.tree) ?? []
    plan.lackingData = try DataRequirements(incoming: incoming).findMissingData().map { $0.name }
    plan.bypassedTasks = try OneWayTaskCheck(incoming: incoming, active: active).findBypassedTasks()
    plan.heldLines = try effects.findHeldLines(
      in: bundle.manifest.host.keptLines, overwriting: overwrittenEntries)
    try addPackageChanges(to: &plan)
    // The active release may be installed again with other secrets.
    plan.isChanged =
      !incoming.isSource(of: active) || !plan.restarts.isEmpty || !editedPaths.isEmpty
      || !overwrittenPaths.isEmpty
    return plan
  }

  /// Returns the paths that were edited on the node and that the installation would restore.
  private func findRepairedEdits() throws(InstallerError) -> [String] {
    let paths = try ReleaseIntegrity.findOverwrittenEdits(of: active, in: context)
    guard let active, paths.isEmpty, incoming.isSource(of: active) else { return paths }
    return try ReleaseIntegrity(of: active, in: context).findEditedPaths()
  }

  /// Lists the added, changed and removed files. The rewritten ones count as changed even with the same digest.
  private func addFileChanges(rewriting rewrittenPaths: [String], to plan: inout ReleasePlan) {
    var oldDigests: [String: SHA256Digest] = [:]
    if let active {
      for file in active.manifest.files { oldDigests[active.manifest.profilePath(of: file)] = file.digest }
    }
    for file in bundle.manifest.files {
      let path = bundle.manifest.profilePath(of: file)
      let oldDigest = oldDigests.removeValue(forKey: path)
      if oldDigest == nil {
        plan.added.append(path)
      } else if oldDigest != file.digest || rewrittenPaths.contains(path)
        || rewrittenPaths.contains(file.path)
      {
        plan.changed.append(path)
      }
    }
    // An entry that makes a path absent removes a file, and the file returns when the entry goes.
    let absent = bundle.manifest.baseline.absentPaths
    let formerlyAbsent = active?.manifest.baseline.absentPaths ?? []
    plan.removed =
      (oldDigests.keys.filter { !formerlyAbsent.contains($0) } + plan.added.filter(absent.contains)).sorted()
    plan.added = plan.added.filter { !absent.contains($0) } + formerlyAbsent.filter { oldDigests[$0] != nil }
    plan.bytes = bundle.manifest.files.reduce(0) { $0 + ($1.tree?.bytes ?? $1.size) }
  }

  /// Lists a directory as changed, not added and removed, if one release ships it whole and the other file by file.
  private func mergeConvertedDirectories(in plan: inout ReleasePlan) {
    for tree in bundle.manifest.trees + (active?.manifest.trees ?? []) {
      let becomesTree = plan.added.contains(tree.path) && plan.removed.contains(where: tree.encloses)
      let becomesFiles = plan.removed.contains(tree.path) && plan.added.contains(where: tree.encloses)
      guard becomesTree || becomesFiles else { continue }
      let isOutside = { (path: String) in path != tree.path && !tree.encloses(path) }
      plan.added = plan.added.filter(isOutside)
      plan.removed = plan.removed.filter(isOutside)
      plan.changed = (plan.changed + [tree.path]).sorted()
    }
  }

  /// Returns the units that would stop, restart and reload.
  private func findUnitChanges(editedPaths: [String]) throws(InstallerError) -> ReleaseChange {
    guard let active else {
      return ReleaseChange(from: nil, to: bundle.manifest, secrets: [], oldTexts: { _ in nil })
    }
    let newSecrets = try incoming.loadSecrets(stagedRelease: try incoming.loadStagedRelease())
    return active.change(
      to: bundle.manifest, newSecrets: newSecrets, editedPaths: editedPaths, texts: readBundleFile,
      in: context.tree)
  }

  /// Returns the content of a file of the bundle, or `nil` if it is absent or cannot be read.
  private func readBundleFile(at path: String) -> [UInt8]? {
    guard !bundle.isHead, let file = bundle.manifest.files.first(where: { $0.path == path }) else {
      return nil
    }
    do throws(InstallerError) {
      return try bundle.text(of: file, limit: UnitText.limit)
    } catch {
      return nil
    }
  }

  /// Lists the units that read the overwritten files as restarting, and no longer as reloading.
  private func addRestarts(forOverwritten paths: [String], to plan: inout ReleasePlan) {
    let restarts = Set(plan.restarts + OverwrittenLines.unitsToRestart(for: paths, in: bundle.manifest))
    plan.restarts = restarts.sorted()
    plan.reloads = plan.reloads.filter { !restarts.contains($0) }
  }

  /// Lists the packages that apt would install and remove.
  private func addPackageChanges(to plan: inout ReleasePlan) throws(InstallerError) {
    let inspection = Inspection(of: incoming, active: active, newSecrets: [:], isStaged: false)
    plan.packages = try DistributionChecks(inspection: inspection).findMissingPackages()
    guard let forecast = context.findPackageManager()?.simulateInstallation(of: plan.packages) else { return }
    plan.dependencies = forecast.dependencies
    plan.removedPackages = forecast.removals
    plan.aptObstacle = forecast.errorMessage
  }
}

extension BundleManifest {
  /// Returns the path at which a file is installed. For a template, that is the path of the rendered file.
  fileprivate func profilePath(of file: File) -> String {
    (host.madeFiles + baseline.paths).first { FileRecipe.path(of: $0) == file.path } ?? file.path
  }
}
