internal import Bundles
internal import InstallerCalls

/// Finds and starts the units that a boot would start, but that are not running.
struct IdleUnits {
  let context: InstallerContext

  private var manager: ServiceManager { context.serviceManager }

  /// Returns the units of a release that have failed or should be running, each with its state.
  func find(in release: InstalledRelease?) -> [(name: String, state: String)] {
    let units = release?.units ?? []
    manager.prefetchStatus(of: units.names)
    let statuses = units.map { manager.status(of: $0.name) }
    return zip(units, statuses).compactMap { unit, status in
      let state = manager.verifiedState(of: unit, status: status)
      let hasFailed = state == "failed" || state == ServiceManager.firewallWithoutRules
      let hasStopped = state == "inactive" && unit.role != .job && unit.role != .step
      return hasFailed || hasStopped ? (unit.name, state) : nil
    }
  }

  /// Starts the idle units of the active release, or only those among the candidates, and ignores failures.
  ///
  /// Whatever else is wrong, the services that an interrupted run has stopped must not wait for its repair.
  func startWithoutWaiting(among candidates: [String]? = nil) {
    do throws(InstallerError) {
      let release = try InstalledRelease.load(at: NodePaths.current, in: context.tree)
      let names = find(in: release).map { $0.name }.filter { candidates?.contains($0) ?? true }
      guard !names.isEmpty, manager.attempt(["daemon-reload"]) == 0 else { return }
      manager.attempt(["start", "--no-block"] + names)
    } catch {
      context.console.log(.warning, error.message)
    }
  }
}
