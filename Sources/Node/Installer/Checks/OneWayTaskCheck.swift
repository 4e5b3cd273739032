internal import BundleReading
internal import Bundles
internal import Digests
internal import InstallerCalls

/// Finds the one-way tasks that have run on the node since a bundle's programs were last in use.
struct OneWayTaskCheck {
  let incoming: IncomingBundle
  let active: InstalledRelease?

  private var manifest: BundleManifest { incoming.bundle.manifest }

  /// Returns the sorted names of those tasks.
  func findBypassedTasks() throws(InstallerError) -> [String] {
    guard let active else { return [] }
    let holds = try OneWayHolds(tree: incoming.context.tree).load(of: active)
    if incoming.isSource(of: active) { return Set(holds.map { $0.task }).sorted() }
    let manifests = try incoming.context.releases.loadHistory().map { $0.manifest }
    let tasks = manifests.flatMap { TaskStamps($0).oneWayTasks } + holds.map { $0.task }
    guard !tasks.isEmpty else { return [] }
    let history = manifests.map { TaskStamps($0, withProgramsFor: tasks) }
    let stamps = TaskStamps(manifest, withProgramsFor: tasks)
    let barringHolds = holds.filter { !hasTask(of: $0) && stamps.isBarred(by: $0, after: history) }
    return Set(stamps.oneWayTasks(bypassedAfter: history) + barringHolds.map { $0.task }).sorted()
  }

  /// Returns whether the bundle has a hold's task with the same script and programs as when it ran.
  private func hasTask(of hold: OneWayHold) -> Bool {
    // The file that stands for a task has the task's digest as its only line.
    let body = SHA256.digest(of: Array((hold.taskDigest + "\n").utf8))
    return manifest.files.contains {
      $0.path == BundleManifest.HostChanges.taskStamps + "/" + hold.task && $0.body == body
    }
  }

  /// Returns a refusal for each of those tasks.
  func check() throws(InstallerError) -> [InstallerError] {
    try findBypassedTasks().map { task in
      InstallerError(
        rule: .oneWay, "release \(manifest.version) " + TaskStamps.describeBypass(of: task),
        help: "use a program that works with today's data")
    }
  }
}
