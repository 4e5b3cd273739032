internal import Bundles
internal import InstallerCalls

/// Makes systemd read its unit files again, after some have been removed.
struct UnitReload {
  let context: InstallerContext

  private var manager: ServiceManager { context.serviceManager }

  /// Stops the removed units and runs `systemctl daemon-reload`.
  ///
  /// They stop first, because systemd would then no longer know their `ExecStop=`, and a firewall would stay closed. The
  /// host's own units, such as sshd, restart with their own files instead, unless they are in `disabledUnits`.
  func run(
    removing removed: [String], of release: InstalledRelease?, keepingStopped disabledUnits: [String] = []
  ) throws(InstallerError) {
    _ = ignoringIOErrors { () throws(InstallerError) in try LoadedUnits(tree: context.tree).invalidate() }
    manager.prefetchStatus(of: removed)
    let returning = context.hostUnits.load().filter { removed.contains($0) && !disabledUnits.contains($0) }
    // A unit that is not loaded has stopped already, and systemctl(1) would fail on it.
    let running = removed.filter { !returning.contains($0) && manager.state(of: $0) != "inactive" }
    stop(running, of: release)
    stopMountWatches(of: release)
    resetFailures(of: running)
    try manager.run(["daemon-reload"], failureCode: .manager)
    guard !returning.isEmpty else { return }
    manager.attempt(["reset-failed"] + returning)
    manager.attempt(["restart"] + returning)
  }

  /// Stops units. The firewall goes last, when nothing listens behind it.
  private func stop(_ names: [String], of release: InstalledRelease?) {
    let seconds = (release?.units ?? []).filter { names.contains($0.name) }.stopSeconds
    let firewall = BundleManifest.Unit.firewall
    for group in [names.filter { $0 != firewall }, names.filter { $0 == firewall }] where !group.isEmpty {
      manager.stopRemovedUnits(group, extraSeconds: seconds)
    }
  }

  /// Stops the instances of a release's mount watch if its template is gone. Their services may well keep running.
  private func stopMountWatches(of release: InstalledRelease?) {
    let stem = BundleManifest.Unit.mountWatchStem
    let path = NodePaths.unitDirectory + stem + "@.service"
    guard release?.paths.contains(path) == true else { return }
    let isGone = ignoringIOErrors { () throws(InstallerError) in try context.tree.find(path) == nil }
    if isGone == true { manager.stopRemovedUnits([stem + "@*.service"], extraSeconds: 0) }
  }

  /// Warns about removed units that have failed, and keeps them from staying among the host's failed units.
  private func resetFailures(of names: [String]) {
    manager.prefetchStatus(of: names)
    let failed = names.filter { manager.state(of: $0) == "failed" }
    for name in failed {
      context.console.log(
        .warning, "\(name), which the release no longer has, has failed; see `journalctl -u \(name)`")
      manager.attempt(["reset-failed", name])
    }
  }
}
