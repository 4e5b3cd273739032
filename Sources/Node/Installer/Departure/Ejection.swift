internal import Bundles
internal import InstallerCalls

/// Leaves the services of a release to their host, with plain files that need neither the installer nor the release.
struct Ejection {
  let activation: Activation
  let release: InstalledRelease

  private typealias Host = BundleManifest.HostChanges
  private var context: InstallerContext { activation.context }
  private var tree: NodeTree { context.tree }
  private var manifest: BundleManifest { release.manifest }

  /// The units of the first boot, which run the installer.
  private var steps: [String] { manifest.units.filter { $0.role == .step }.map { $0.name } }

  /// What only the installer or a rollout has a use for.
  private var dropped: Set<String> {
    let units: [String] = steps.map { NodePaths.unitDirectory + $0 }
    let fixed: [String] =
      units + manifest.host.madeFiles.map { FileRecipe.path(of: $0) } + Host.upgradeHolds + [
        FirstBootPlan.path
      ]
    return release.paths.filter { path in
      fixed.contains(path) || NodePaths.parent(of: path) == Host.taskStamps
        || release.enablingLinks[path].map { units.contains(String($0.dropFirst())) } == true
    }
  }

  /// Daemons whose program comes with other files. They have resolved its link, and look for those in the release.
  private var restarts: [String] {
    let table: UnitTable = UnitTable(manifest.units)
    let texts: [BundleManifest.File] = manifest.files.filter { $0.fileClass != .environment }
    var files: [String] = []
    for program in manifest.files where program.fileClass == .program {
      let folder: String = NodePaths.parent(of: program.path) + "/"
      guard texts.contains(where: { $0.path != program.path && $0.path.hasPrefix(folder) }) else { continue }
      files += manifest.namesReaders ? table.readers(of: program.path) : manifest.units.map { $0.name }
    }
    files += manifest.trees.flatMap { table.readers(of: $0.path) }
    files += manifest.units.map { $0.name }.filter { name in
      ByteMatcher.contains(
        release.readFile(at: NodePaths.unitDirectory + name, in: tree) ?? [], subsequence: Self.activeFiles)
    }
    let daemons: [ReleaseUnit] = release.units.filter { $0.role == .daemon }
    let reached: [String] = table.effect(
      on: files.filter { file in daemons.contains { $0.definition.name == file } }
    ).restarts
    return release.units.filter { unit in
      reached.contains(unit.name) && unit.role != .step
        && (!context.options.managesUnits || context.serviceManager.state(of: unit.name) != "inactive")
    }.names
  }

  private static var activeFiles: [UInt8] { Array(("=/" + BundleManifest.activeFiles).utf8) }

  var plan: DeparturePlan {
    var plan: DeparturePlan = DeparturePlan()
    plan.restarts = restarts
    plan.endsUpgradeHolds = Host.upgradeHolds.contains(where: release.paths.contains)
    return plan
  }

  /// Returns why a service does not run again. It has its plain files then, so the ejection ends all the same.
  func run(_ departure: Departure) throws(InstallerError) -> InstallerError? {
    let dropped: Set<String> = dropped
    try departure.write(to: tree)
    let plain: PlainFiles = PlainFiles(tree: tree, release: release)
    try HostsFile(tree: tree).update(for: release)
    for path in release.linkedFiles where !dropped.contains(path) {
      let text: [UInt8]? =
        path.hasPrefix(NodePaths.unitDirectory) ? release.readFile(at: path, in: tree) : nil
      try plain.replaceLink(at: path, content: text.map(independent))
    }
    var failure: InstallerError?
    if context.options.managesUnits {
      // Units that were stopped by an interrupted run are still announced.
      context.unsettledUnits.add(restarts: restarts)
      do throws(InstallerError) { try activation.switchUnits(from: release, to: release) } catch {
        failure = error
      }
      if !steps.isEmpty { context.serviceManager.stopRemovedUnits(steps, extraSeconds: 0) }
    }
    let links: [String: String] = release.links
    for path in dropped.sorted() where try tree.hasDirectories(above: path) {
      if try tree.link(path) == links[path] { try tree.remove(path) }
    }
    guard context.options.managesUnits else { return nil }
    for step in steps where context.serviceManager.state(of: step) == "failed" {
      context.serviceManager.attempt(["reset-failed", step])
    }
    do throws(InstallerError) { try context.serviceManager.run(["daemon-reload"]) } catch {
      throw InstallerError(.manager, error.message)
    }
    return failure
  }

  /// A unit without the lines that need the installer, and with plain paths.
  private func independent(_ text: [UInt8]) -> [UInt8] {
    var lines: [[UInt8]] = []
    let steps: [String] = steps
    for line in text.split(separator: 10, omittingEmptySubsequences: false).map({ Array($0) }) {
      guard let (key, value) = UnitText.assignments(line).first, line.last != 92 else {
        lines.append(line)
        continue
      }
      let words: [String] = UnitText.values(of: key, in: line)
      let isFill: Bool =
        key == "ExecStartPre" && value.hasPrefix("+") && words.count > 2 && words[1] == "fill"
        && !manifest.host.madeFiles.isEmpty
      if isFill || ["Requires", "Wants", "After"].contains(key) && steps.contains(value) { continue }
      if key == "ExecStartPost", ByteMatcher.contains(line, subsequence: Array(Host.goodRuns.utf8)) {
        continue
      }
      let prefix: [UInt8] = Array(key.utf8) + Self.activeFiles
      lines.append(line.starts(with: prefix) ? Array(key.utf8) + [61] + line.dropFirst(prefix.count) : line)
    }
    return Array(lines.joined(separator: [10]))
  }
}
