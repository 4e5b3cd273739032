internal import Bundles
internal import Encodings
internal import InstallerCalls

/// How the services of the active release are.
struct ReleaseHealth {
  let tree: NodeTree
  let manager: ServiceManager
  let console: Console

  typealias Service = InstallerStatus.Service

  /// With the moment at which the unit last became active.
  typealias UnitState = (unit: ReleaseUnit, state: String, entered: Int?)

  /// All at once, as probes may take long.
  func fetchUnitStates(of release: InstalledRelease) -> [UnitState] {
    manager.prefetchStatus(of: release.units.names)
    let units: [ReleaseUnit] = release.units.filter { $0.name != BundleManifest.Unit.clusterHealth }
    let histories: [UnitStatus] = units.map { manager.status(of: $0.name) }
    return zip(units, histories).map { ($0, manager.verifiedState(of: $0, status: $1), $1.lastActivation) }
  }

  /// Every unit that should run, each asked once. Steps that are done say nothing, and the last one of a boot only repeats
  /// what is asked here.
  func checkServices(in states: [UnitState], using probes: ReleaseProbes, livenessOnly isLive: Bool = false)
    -> [Service]
  {
    states.compactMap { unit, state, _ in
      if unit.role != .daemon,
        state == "active" || state == "inactive" && (unit.role == .job || unit.role == .step)
      {
        return nil
      }
      guard state == "active" || state == "reloading" else {
        return Service(unit: unit.name, isLive: false, isReady: false, reason: "the unit is \(state)")
      }
      let notLive = unit.definition.live.flatMap { probes.failureReason(of: $0) }
      let notReady =
        isLive || notLive != nil ? notLive : unit.definition.ready.flatMap { probes.failureReason(of: $0) }
      return Service(unit: unit.name, isLive: notLive == nil, isReady: notReady == nil, reason: notReady)
    }
  }

  /// As often may a service fail while it is watched.
  private static let patience = 3
  /// Milliseconds between two questions to systemd while all services are ready.
  private static let interval: Int = 5000

  /// Waits until all of them are ready, and stay so for a while: the exit status of `health`.
  func waitUntilReady(options: HealthOptions) -> Int32 {
    let active: InstalledRelease?
    do throws(InstallerError) { active = try InstalledRelease.load(at: NodePaths.current, in: tree) } catch {
      console.log(.error, error.message)
      return 3
    }
    guard let release = active else {
      console.log(.error, "no release is installed")
      return 3
    }
    let probes: ReleaseProbes = ReleaseProbes(tree: tree, manifest: release.manifest)
    var dropped: DroppedPorts?
    do throws(InstallerError) {
      if options.isNewRelease {
        dropped = DroppedPorts(from: try Recovery.loadPreviousRelease(in: tree), to: release, in: tree)
      }
    } catch {
      return end([], error.message)
    }
    let calls = tree.calls
    let began = calls.milliseconds()
    let deadline = began + (options.timeout.map { $0 * 1000 } ?? UnitWatch.defaultTimeoutSeconds * 1000)
    let steady = (options.steadySeconds ?? 0) * 1000
    var since: Int?
    var breaks = 0
    var told = ""
    // By unit, the exits before this wait.
    var earlier: [String: Int] = [:]
    var (states, asked): ([UnitState], Int) = ([], began)
    while true {
      // While all is well, systemd is asked now and then and at the end: it tells of a restart in between.
      let isDue: Bool = since.map { calls.milliseconds() >= min($0 + steady, asked + Self.interval) } ?? true
      let former: [UnitState] = states
      if isDue {
        manager.refreshStatus(of: release.units.names)
        (states, asked) = (self.fetchUnitStates(of: release), calls.milliseconds())
      }
      let crash: InstallerError? = isDue && steady > 0 ? crash(in: release, since: &earlier) : nil
      var services = checkServices(in: states, using: probes, livenessOnly: options.checksLivenessOnly)
      for (old, new) in zip(former, states)
      where since != nil && new.unit.role == .daemon && old.entered != new.entered {
        guard let index = services.firstIndex(where: { $0.unit == new.unit.name && $0.isReady }) else {
          continue
        }
        services[index] = Service(
          unit: new.unit.name, isLive: true, isReady: false, reason: "it has restarted")
      }
      // A service may begin to listen some time after its start.
      do throws(InstallerError) { try dropped?.requireNoListeners() } catch {
        console.reportActivationError(error)
        return end(services, isReady: false)
      }
      let failed = services.filter { !$0.isReady }
      let now = calls.milliseconds()
      if failed.isEmpty {
        since = since ?? now
        if isDue, now - (since ?? now) >= steady { return end(services, nil) }
      } else {
        let reason = failed.map { "\($0.unit) (\($0.reason ?? ""))" }.joined(separator: "; ")
        if since != nil { breaks += 1 }
        since = nil
        if let crash { return end(services, "not steady: \(crash.message)") }
        if breaks == Self.patience { return end(services, "not steady: \(reason)") }
        for service in failed where reason != told {
          console.logWaiting(for: service.unit, reason: service.reason ?? "")
        }
        told = reason
        if now >= deadline { return end(services, "not ready: \(reason)") }
      }
      // Whoever was ready when time was up may show that it stays so.
      calls.pause(
        milliseconds: since.map { max(0, min(1000, $0 + steady - now)) }
          ?? min(500, UnitWatch.pollMilliseconds(afterWaiting: now - began)))
    }
  }

  /// A daemon that has used up its attempts during the wait.
  private func crash(in release: InstalledRelease, since earlier: inout [String: Int]) -> InstallerError? {
    for unit in release.units {
      guard let attempts = unit.conduct.attempts else { continue }
      let history: UnitStatus = manager.status(of: unit.name)
      let before: Int = earlier[unit.name] ?? history.restartCount
      earlier[unit.name] = before
      if history.isDown, history.exitCount - before >= attempts {
        return history.crashError(restartCount: history.restartCount)
      }
    }
    return nil
  }

  private func end(_ services: [Service], _ problem: String?) -> Int32 {
    if let problem { console.log(.error, problem, about: services.first { !$0.isReady }?.unit) }
    return end(services, isReady: problem == nil)
  }

  private func end(_ services: [Service], isReady: Bool) -> Int32 {
    console.printResult(
      console.isJSON
        ? JSONValue.object([
          "ready": .bool(isReady), "services": .array(services.map { $0.json }),
        ]).compact : Array((isReady ? "ready" : "not ready").utf8))
    return isReady ? 0 : 1
  }
}
