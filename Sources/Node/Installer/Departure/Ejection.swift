internal import Bundles
internal import InstallerCalls

/// Hands a release's services over to their host, with plain files that need neither the installer nor the release.
struct Ejection {
  private typealias HostChanges = BundleManifest.HostChanges

  let activation: Activation
  let release: InstalledRelease

  private var context: InstallerContext { activation.context }
  private var tree: NodeTree { context.tree }
  private var manager: ServiceManager { context.serviceManager }
  private var manifest: BundleManifest { release.manifest }

  /// The text that follows the key of a unit's setting if its value is a path in the active release.
  private static var releasePathAssignment: [UInt8] { Array(("=/" + BundleManifest.activeFiles).utf8) }

  /// The units of the first boot and the waits for a service's health, which run the installer.
  private var firstBootUnits: [String] { manifest.units.filter { $0.role == .step }.map { $0.name } }

  /// Returns the changes that the ejection would make.
  func makePlan() throws(InstallerError) -> DeparturePlan {
    var plan = DeparturePlan()
    plan.restarts = try findUnitsToRestart()
    plan.endsUpgradeHolds = HostChanges.upgradeHolds.contains(where: release.paths.contains)
    return plan
  }

  /// Replaces the release's links with plain files, restarts the affected units, and removes what only imagegen uses.
  ///
  /// If a service does not restart, its error is returned, not thrown: it has its plain files, so the ejection can finish.
  func run(_ departure: Departure) throws(InstallerError) -> InstallerError? {
    let droppedPaths = installerOnlyPaths()
    try departure.write(to: tree)
    try HostsFile(tree: tree).update(for: release)
    try replaceLinksWithFiles(except: droppedPaths)
    guard context.options.managesUnits else {
      try removeLinks(at: droppedPaths)
      return nil
    }
    let restartError = restartUnits()
    let steps = manifest.units.filter { $0.role == .step }.flatMap { $0.startedNames }
    if !steps.isEmpty { manager.stopRemovedUnits(steps, extraSeconds: 0) }
    try removeLinks(at: droppedPaths)
    try unloadSteps(steps)
    return restartError
  }

  // MARK: Files

  /// Returns the release's paths that only the installer or a rollout uses.
  private func installerOnlyPaths() -> Set<String> {
    let unitPaths = firstBootUnits.map { NodePaths.unitDirectory + $0 }
    let recipePaths = (manifest.host.madeFiles + manifest.baseline.paths).map { FileRecipe.path(of: $0) }
    let knownPaths = unitPaths + recipePaths + HostChanges.upgradeHolds + [FirstBootPlan.path]
    return release.paths.filter { path in
      if knownPaths.contains(path) || NodePaths.parent(of: path) == HostChanges.taskStamps { return true }
      guard let target = release.enablingLinks[path] else { return false }
      return unitPaths.contains(String(target.dropFirst()))
    }
  }

  /// Replaces the release's links with copies of its files, and rewrites unit files to work without the installer.
  private func replaceLinksWithFiles(except droppedPaths: Set<String>) throws(InstallerError) {
    let files = PlainFiles(tree: tree, release: release)
    for path in release.linkedFiles where !droppedPaths.contains(path) {
      var unitText: [UInt8]?
      if path.hasPrefix(NodePaths.unitDirectory) {
        unitText = try release.readFile(at: path, in: tree)
      }
      try files.replaceLink(at: path, content: unitText.map(makeStandaloneUnit))
    }
  }

  /// Removes the links at the given paths, provided that they are still the release's.
  private func removeLinks(at paths: Set<String>) throws(InstallerError) {
    let targets = release.links
    for path in paths.sorted() where try tree.hasDirectories(above: path) {
      if try tree.link(path) == targets[path] { try tree.remove(path) }
    }
  }

  /// Returns a unit's text without the lines that need the installer, and with plain paths for those into the release.
  private func makeStandaloneUnit(from text: [UInt8]) -> [UInt8] {
    var lines: [[UInt8]] = []
    for slice in text.split(separator: ASCII.newline, omittingEmptySubsequences: false) {
      let line = Array(slice)
      guard let (key, value) = UnitText.assignments(line).first, line.last != UInt8(ascii: "\\") else {
        lines.append(line)
        continue
      }
      if needsInstaller(line, key: key, value: value) { continue }
      let prefix = Array(key.utf8) + Self.releasePathAssignment
      lines.append(line.starts(with: prefix) ? Array((key + "=").utf8) + line.dropFirst(prefix.count) : line)
    }
    return Array(lines.joined(separator: [ASCII.newline]))
  }

  /// Returns whether a unit's line runs the installer's `fill`, depends on a first-boot unit, or records a task's success.
  private func needsInstaller(_ line: [UInt8], key: String, value: String) -> Bool {
    if key == "ExecStartPre" {
      let command = UnitText.values(of: key, in: line)
      return value.hasPrefix("+") && command.count > 2 && command[1] == "fill"
        && !manifest.host.madeFiles.isEmpty
    }
    if key == "ExecStartPost" {
      return ByteMatcher.contains(line, subsequence: Array(HostChanges.goodRuns.utf8))
    }
    // A template names its own instance of a wait.
    let unitFile =
      value.hasSuffix("@%i.service") ? String(value.dropLast("%i.service".count)) + ".service" : value
    return ["Requires", "Wants", "After"].contains(key) && firstBootUnits.contains(unitFile)
  }

  // MARK: Units

  /// Returns the daemons that may use paths inside the release, and the units that restart with them, unless inactive.
  private func findUnitsToRestart() throws(InstallerError) -> [String] {
    let table = UnitTable(manifest.units)
    let daemons = release.units.filter { $0.role == .daemon }
    let affectedDaemons = try findUnitsUsingReleasePaths(in: table).filter { name in
      daemons.contains { $0.definition.name == name }
    }
    let restarts = table.effect(on: affectedDaemons).restarts
    return release.units.filter { unit in
      guard restarts.contains(unit.name), unit.role != .step else { return false }
      return !context.options.managesUnits || manager.state(of: unit.name) != "inactive"
    }.names
  }

  /// Returns the units that read a bundled directory, name a path in the release, or run a program with sibling files.
  ///
  /// Such a program has resolved its link, and looks for those files in the release's directory.
  private func findUnitsUsingReleasePaths(in table: UnitTable) throws(InstallerError) -> [String] {
    let allUnits = manifest.units.map { $0.name }
    let files = manifest.files.filter { $0.fileClass != .environment }
    var units: [String] = []
    for program in manifest.files where program.fileClass == .program {
      let directory = NodePaths.parent(of: program.path) + "/"
      let hasOtherFiles = files.contains { $0.path != program.path && $0.path.hasPrefix(directory) }
      if hasOtherFiles { units += manifest.namesReaders ? table.readers(of: program.path) : allUnits }
    }
    units += manifest.trees.flatMap { table.readers(of: $0.path) }
    for name in allUnits {
      let text = try release.readFile(at: NodePaths.unitDirectory + name, in: tree) ?? []
      if ByteMatcher.contains(text, subsequence: Self.releasePathAssignment) { units.append(name) }
    }
    return units
  }

  /// Restarts the units that may use paths inside the release. Returns the error if that fails.
  private func restartUnits() -> InstallerError? {
    do throws(InstallerError) {
      // Units that an interrupted run has stopped are still in this record.
      context.unsettledUnits.add(restarts: try findUnitsToRestart())
      try activation.switchUnits(from: release, to: release)
      return nil
    } catch {
      return error
    }
  }

  /// Makes systemd forget the removed first-boot units, by resetting their failures and reloading its unit files.
  private func unloadSteps(_ steps: [String]) throws(InstallerError) {
    for unit in steps where manager.state(of: unit) == "failed" {
      manager.attempt(["reset-failed", unit])
    }
    do throws(InstallerError) {
      try manager.run(["daemon-reload"])
    } catch {
      throw InstallerError(.manager, error.message)
    }
  }
}
