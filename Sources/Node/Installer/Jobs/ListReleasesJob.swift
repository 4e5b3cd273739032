internal import Bundles
internal import Encodings
internal import InstallerCalls

/// `releases`: lists the releases that the node keeps, and what a rollback to each would change.
struct ListReleasesJob {
  let context: InstallerContext

  private var tree: NodeTree { context.tree }

  func run() throws(InstallerError) {
    try context.requireRootUser()
    let history = try context.releases.loadHistory()
    let editedPaths =
      history.count > 1 ? try ReleaseIntegrity(of: history[0], in: context).findEditedPaths() : []
    var entries: [KeptRelease] = []
    for release in history.dropFirst() {
      entries.append(try describeRollback(to: release, history: history, editedPaths: editedPaths))
    }
    printList(entries)
  }

  private func printList(_ entries: [KeptRelease]) {
    let console = context.console
    if context.options.isJSON {
      return console.printResult(JSONValue.object(["releases": .array(entries.map { $0.json })]))
    }
    if entries.isEmpty { console.printResult("no other release is kept") }
    for entry in entries {
      let problem = entry.problem.map { ": " + $0 } ?? ""
      console.printResult("\(entry.version), sequence \(entry.sequence), \(entry.id)\(problem)")
    }
  }

  /// Returns what a rollback to a kept release would change, and what would prevent it.
  private func describeRollback(
    to release: InstalledRelease, history: [InstalledRelease], editedPaths: [String]
  ) throws(InstallerError) -> KeptRelease {
    let active = history[0]
    var entry = KeptRelease(id: release.id, release.manifest)
    let restoredPaths = release.secrets.filter { !active.secrets.contains($0) }
    entry.restoredSecrets = restoredPaths.map { "/" + $0 }
    let replacedSecrets = try history.readSecrets(replacedSince: release, in: tree)
    entry.replacedSecrets = replacedSecrets.keys.sorted().map { "/" + $0 }
    var restoredSecrets: [String: [UInt8]] = [:]
    for path in restoredPaths { restoredSecrets[path] = try release.readSecret(at: path, in: tree) }
    let change = active.change(
      to: release.manifest, newSecrets: restoredSecrets, editedPaths: editedPaths,
      texts: { release.readFileIfPossible(at: $0, in: tree) }, in: tree)
    let effects = SwitchEffects(context: context, old: active)
    effects.add(change, leadingTo: release.manifest, to: &entry.plan)
    try effects.keepOwnKeys(leadingTo: release.manifest, in: &entry.plan)
    entry.plan.heldLines = try effects.findHeldLines(in: try readKeptLines(of: release))
    entry.directories = release.dataDirectoryPaths(in: tree)
    entry.oneWayTasks = history.oneWayTasks(since: release)
    do throws(InstallerError) {
      try ReleaseIntegrity(of: release, in: context).requireIntactAndTrusted()
    } catch {
      entry.problem = error.messageWithSubject
    }
    return entry
  }

  /// Returns which lines of a release's rendered files its daemons manage (`keep`).
  /// It reads the files' templates, because manifests of earlier versions do not have these entries.
  private func readKeptLines(of release: InstalledRelease) throws(InstallerError) -> [KeptLines] {
    var keptLines: [KeptLines] = []
    for path in release.manifest.host.madeFiles {
      if let recipe = try release.readRecipe(for: path, in: tree), let lines = KeptLines(of: recipe, at: path)
      {
        keptLines.append(lines)
      }
    }
    return keptLines
  }
}
