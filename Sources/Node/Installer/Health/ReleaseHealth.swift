internal import Bundles
internal import Encodings
internal import InstallerCalls

/// Checks and reports the health of the active release's services.
struct ReleaseHealth {
  typealias Service = InstallerStatus.Service

  /// A unit and its state according to systemd.
  struct UnitState {
    let unit: ReleaseUnit
    let state: String
    /// The time at which the unit last entered the active state, in microseconds since boot.
    let entered: Int?
  }

  let tree: NodeTree
  let manager: ServiceManager
  let console: Console

  /// Asks systemd for the states of a release's units. They are fetched together, because probes may take long.
  ///
  /// The cluster health unit is left out, as it only repeats these checks.
  func fetchUnitStates(of release: InstalledRelease) -> [UnitState] {
    manager.prefetchStatus(of: release.units.names)
    let units = release.units.filter { $0.name != BundleManifest.Unit.clusterHealth }
    let statuses = units.map { manager.status(of: $0.name) }
    return zip(units, statuses).map { unit, status in
      UnitState(
        unit: unit, state: manager.verifiedState(of: unit, status: status), entered: status.lastActivation)
    }
  }

  /// Probes each unit that should be running once, and returns its health. Units that have done their work are omitted.
  func checkServices(
    in states: [UnitState], using probes: ReleaseProbes, livenessOnly: Bool = false
  ) -> [Service] {
    states.compactMap { unitState in
      let unit = unitState.unit
      let state = unitState.state
      if state == "active", unit.role != .daemon { return nil }
      if state == "inactive", unit.role == .job || unit.role == .step { return nil }
      guard state == "active" || state == "reloading" else {
        return Service(unit: unit.name, isLive: false, isReady: false, reason: "the unit is \(state)")
      }
      var reason = unit.definition.live.flatMap { probes.failureReason(of: $0) }
      let isLive = reason == nil
      if isLive, !livenessOnly { reason = unit.definition.ready.flatMap { probes.failureReason(of: $0) } }
      return Service(unit: unit.name, isLive: isLive, isReady: reason == nil, reason: reason)
    }
  }

  /// Waits until all services of the active release are ready and stay so, and prints the result.
  ///
  /// - Returns: The exit status of `health`: 0 if they are ready, 1 if not, and 3 without a readable release.
  func waitUntilReady(options: HealthOptions) -> Int32 {
    guard let release = loadActiveRelease() else { return FirstBootCommand.health.misconfigurationStatus }
    let probes = ReleaseProbes(manifest: release.manifest, calls: tree.calls, console: console)
    do throws(InstallerError) {
      var droppedPorts: DroppedPorts?
      if options.isNewRelease {
        droppedPorts = DroppedPorts(from: try Recovery.loadPreviousRelease(in: tree), to: release, in: tree)
      }
      var watch = try ReadinessWatch(health: self, release: release, options: options)
      return watch.run(probes: probes, droppedPorts: droppedPorts)
    } catch {
      return reportFailure(error.message, services: [])
    }
  }

  /// Logs an error about the first service that is not ready, prints the result, and returns the exit status 1.
  func reportFailure(_ message: String, services: [Service]) -> Int32 {
    console.log(.error, message, about: services.first { !$0.isReady }?.unit)
    return reportResult(isReady: false, services: services)
  }

  /// Prints the result as text or JSON, and returns the exit status: 0 if ready and 1 if not.
  func reportResult(isReady: Bool, services: [Service]) -> Int32 {
    if console.isJSON {
      let result = JSONValue.object(["ready": .bool(isReady), "services": .array(services.map { $0.json })])
      console.printResult(result.compact)
    } else {
      console.printResult(Array((isReady ? "ready" : "not ready").utf8))
    }
    return isReady ? 0 : 1
  }

  /// Returns the active release. If there is none or it cannot be read, this logs an error and returns `nil`.
  private func loadActiveRelease() -> InstalledRelease? {
    do throws(InstallerError) {
      if let release = try InstalledRelease.load(at: NodePaths.current, in: tree) { return release }
      console.log(.error, "no release is installed")
    } catch {
      console.log(.error, error.message)
    }
    return nil
  }
}
