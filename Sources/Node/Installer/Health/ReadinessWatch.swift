internal import Bundles
internal import InstallerCalls

/// Polls the services of a release until all have stayed ready for the *steady period*, the time of `--steady`.
///
/// All times and durations are in milliseconds.
struct ReadinessWatch {
  private typealias Service = InstallerStatus.Service

  /// The number of interruptions of the steady period at which the watch fails.
  private static let interruptionLimit: Int = 3
  /// The time between two queries to systemd while all services are ready.
  private static let refreshInterval: Int = 5000

  private let health: ReleaseHealth
  private let release: InstalledRelease
  private let checksLivenessOnly: Bool
  private let ignoredUnits: [String]
  private let startTime: Int
  private let deadline: Int
  private let steadyPeriod: Int

  private var states: [ReleaseHealth.UnitState] = []
  private var lastRefreshTime: Int
  /// The time since which all services have been ready, or `nil` while one is not.
  private var readySince: Int?
  private var interruptionCount: Int = 0
  private var lastLoggedSummary: String = ""
  /// The number of restarts before this watch, by unit.
  private var initialRestartCounts: [String: Int] = [:]

  private var calls: any InstallerCalls { health.tree.calls }

  /// Creates a watch whose timeout starts at once.
  init(health: ReleaseHealth, release: InstalledRelease, options: HealthOptions) throws(InstallerError) {
    self.health = health
    self.release = release
    checksLivenessOnly = options.checksLivenessOnly
    ignoredUnits =
      options.exceptsHeldUnits ? try OneWayHolds(tree: health.tree).findBlockedUnits(of: release) : []
    startTime = health.tree.calls.milliseconds()
    deadline = startTime + (options.timeout ?? UnitWatch.defaultTimeoutSeconds) * 1000
    steadyPeriod = (options.steadySeconds ?? 0) * 1000
    lastRefreshTime = startTime
  }

  /// Polls until the services are steadily ready or the watch fails, prints the result, and returns the exit status.
  mutating func run(probes: ReleaseProbes, droppedPorts: DroppedPorts?) -> Int32 {
    while true {
      let previousStates = states
      let didRefresh = refreshStatesIfDue()
      let crash = didRefresh && steadyPeriod > 0 ? detectCrash() : nil
      var services = health.checkServices(in: states, using: probes, livenessOnly: checksLivenessOnly)
      if readySince != nil { markRestartedDaemons(in: &services, since: previousStates) }
      do throws(InstallerError) {
        // A service may begin to listen some time after its start.
        try droppedPorts?.requireNoListeners()
      } catch {
        health.console.reportActivationError(error)
        return health.reportResult(isReady: false, services: services)
      }
      let unreadyServices = services.filter { !$0.isReady }
      let now = calls.milliseconds()
      if unreadyServices.isEmpty {
        // Services that are ready at the deadline may still complete the steady period.
        let steadyStart = readySince ?? now
        readySince = steadyStart
        if didRefresh, now - steadyStart >= steadyPeriod {
          return health.reportResult(isReady: true, services: services)
        }
      } else if let message = recordUnreadyServices(unreadyServices, crash: crash, at: now) {
        return health.reportFailure(message, services: services)
      }
      calls.pause(milliseconds: delayBeforeNextPoll(at: now))
    }
  }

  /// Fetches the unit states from systemd if that is due, and returns whether it did.
  ///
  /// While all services are ready, it is due only at intervals and at the end, because systemd reveals restarts in between.
  private mutating func refreshStatesIfDue() -> Bool {
    if let readySince {
      let dueTime = min(readySince + steadyPeriod, lastRefreshTime + Self.refreshInterval)
      guard calls.milliseconds() >= dueTime else { return false }
    }
    health.manager.refreshStatus(of: release.units.names)
    states = health.fetchUnitStates(of: release).filter { [ignoredUnits] in
      !ignoredUnits.contains($0.unit.name)
    }
    lastRefreshTime = calls.milliseconds()
    return true
  }

  /// Returns an error for the first daemon that is down and has used up its start attempts during this watch.
  private mutating func detectCrash() -> InstallerError? {
    for unit in release.units {
      guard let attempts = unit.conduct.attempts else { continue }
      let status = health.manager.status(of: unit.name)
      let initialCount = initialRestartCounts[unit.name] ?? status.restartCount
      initialRestartCounts[unit.name] = initialCount
      if status.isDown, status.exitCount - initialCount >= attempts {
        return status.attemptsError(restartCount: status.restartCount)
      }
    }
    return nil
  }

  /// Marks each ready daemon as not ready if it has restarted since the previous states were fetched.
  private func markRestartedDaemons(
    in services: inout [Service], since previousStates: [ReleaseHealth.UnitState]
  ) {
    for (previous, current) in zip(previousStates, states)
    where current.unit.role == .daemon && previous.entered != current.entered {
      let name = current.unit.name
      guard let index = services.firstIndex(where: { $0.unit == name && $0.isReady }) else { continue }
      services[index] = Service(unit: name, isLive: true, isReady: false, reason: "it has restarted")
    }
  }

  /// Resets the steady period, and logs why services are not ready if the reasons have changed.
  ///
  /// - Returns: The message that ends the watch after a crash, too many interruptions or the deadline, or `nil` to continue.
  private mutating func recordUnreadyServices(
    _ services: [Service], crash: InstallerError?, at now: Int
  ) -> String? {
    let summary = services.map { "\($0.unit) (\($0.reason ?? ""))" }.joined(separator: "; ")
    if readySince != nil { interruptionCount += 1 }
    readySince = nil
    if let crash { return "not steady: \(crash.message)" }
    if interruptionCount == Self.interruptionLimit { return "not steady: \(summary)" }
    if summary != lastLoggedSummary {
      for service in services { health.console.logWaiting(for: service.unit, reason: service.reason ?? "") }
      lastLoggedSummary = summary
    }
    return now >= deadline ? "not ready: \(summary)" : nil
  }

  /// Returns the time to sleep: up to a second during the steady period, and up to half a second before it.
  private func delayBeforeNextPoll(at now: Int) -> Int {
    guard let readySince else { return min(500, UnitWatch.pollMilliseconds(afterWaiting: now - startTime)) }
    return max(0, min(1000, readySince + steadyPeriod - now))
  }
}
