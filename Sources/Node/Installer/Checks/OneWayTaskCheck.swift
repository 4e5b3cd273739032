internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// Finds the one-way tasks that have run on the node, and that a bundle drops or predates.
struct OneWayTaskCheck {
  let incoming: IncomingBundle
  let active: InstalledRelease?

  private var manifest: BundleManifest { incoming.bundle.manifest }

  /// Returns the sorted names of those tasks.
  func findBypassedTasks() throws(InstallerError) -> [String] {
    // The kept releases are loaded only if they can matter.
    guard let active, !incoming.isSource(of: active),
      !active.manifest.host.oneWayTasks.isEmpty || manifest.sequence < active.manifest.sequence
    else { return [] }
    let history = try incoming.context.releases.loadHistory()
    return TaskStamps(manifest).oneWayTasks(bypassedAfter: history.map { TaskStamps($0.manifest) })
  }

  /// Logs a warning for each of those tasks.
  func warn() throws(InstallerError) {
    for task in try findBypassedTasks() {
      incoming.context.console.reportWarning(
        InstallerError(
          rule: .oneWay, "release \(manifest.version) " + TaskStamps(manifest).describeBypass(of: task),
          help: "make sure that its programs work with today's data"))
    }
  }
}
