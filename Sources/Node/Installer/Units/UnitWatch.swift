internal import Bundles
internal import InstallerCalls

/// Waits until units of a release are *live*: running, or in some cases starting, and passing their probes.
///
/// Create it before they start, so that it can tell that start from the last one.
struct UnitWatch {
  /// The time that a unit may take to become live, unless it asks for more.
  static let defaultTimeoutSeconds: Int = 120
  /// The time for which a unit of `--fail-fast` may answer with status 500.
  private static let failFastSeconds: Int = 10
  /// The time for which a unit that counts as live while it is starting must not crash.
  private static let startingSteadySeconds: Int = 5

  private let activation: Activation
  private let release: InstalledRelease
  private let probes: ReleaseProbes
  /// The value of `--timeout`, which does not apply to a rollback.
  private let requestedTimeoutSeconds: Int?
  /// The value of `--steady`, which does not apply to a rollback.
  private let requestedSteadySeconds: Int?
  private let units: [WatchedUnit]

  private var context: InstallerContext { activation.context }
  private var calls: any InstallerCalls { context.tree.calls }
  private var manager: ServiceManager { context.serviceManager }

  /// Records the present status of the units. `previousUnits` are those of the release that a rollback would restore.
  init(
    activation: Activation, release: InstalledRelease, starting: [ReleaseUnit], reloading: [ReleaseUnit],
    previousUnits: [String], isRollback: Bool
  ) {
    let manager = activation.context.serviceManager
    let changing = starting + reloading
    self.activation = activation
    self.release = release
    probes = ReleaseProbes(
      manifest: release.manifest, calls: activation.context.tree.calls, console: activation.context.console)
    requestedTimeoutSeconds = isRollback ? nil : activation.options.timeout
    requestedSteadySeconds = isRollback ? nil : activation.options.steadySeconds
    manager.prefetchStatus(of: changing.names)
    units = changing.map { unit in
      WatchedUnit(
        unit, of: release, initialStatus: manager.status(of: unit.name),
        isNew: !previousUnits.contains(unit.name), isRollback: isRollback)
    }
    for watched in units.prefix(starting.count) {
      watched.initialInvocationID = readInvocationID(of: watched.unit.name)
      if previousUnits.contains(watched.unit.name) { watched.exitLimit = watched.unit.conduct.attempts }
    }
  }

  // MARK: Waiting

  /// Returns the pause before an unready service is asked again. Most are quick, and a slow one is asked less often.
  static func pollMilliseconds(afterWaiting elapsedMilliseconds: Int) -> Int {
    min(1000, max(100, elapsedMilliseconds / 10))
  }

  /// Polls until every unit has stayed live or has finished its work, and throws if one fails or takes too long.
  func waitUntilLive() throws(InstallerError) {
    let services = units.map { $0.unit }.filter { $0.role != .step }
    let timeoutSeconds =
      requestedTimeoutSeconds
      ?? services.reduce(Self.defaultTimeoutSeconds) { max($0, $1.conduct.startSeconds) }
    let startTime = calls.milliseconds()
    let stopDeadline = startTime + services.stopSeconds * 1000
    var deadline = startTime + timeoutSeconds * 1000
    var pending = units
    var serverErrorsSince: Int?
    while true {
      try updatePhases(of: pending)
      let hasAnyFinished = pending.contains { $0.phase == .done }
      pending.removeAll { $0.phase == .done }
      if pending.isEmpty { return }

      // The timeout begins when the old processes have gone. Without `--timeout`, a unit that is ordered after another
      // one gets a timeout of its own.
      let now = calls.milliseconds()
      let isStopping = now < stopDeadline && pending.contains { $0.phase == .stopping }
      if isStopping || (hasAnyFinished && requestedTimeoutSeconds == nil) {
        deadline = now + timeoutSeconds * 1000
      }

      if arePermanentlyBlocked(pending) {
        throw diagnoseFailure(of: pending[0], afterSeconds: timeoutSeconds)
      }
      let late = Self.lateUnits(among: pending)
      if now >= deadline, !late.isEmpty {
        let cause = late.first { !$0.isWaitingForOtherUnit } ?? late[0]
        throw diagnoseFailure(of: cause, afterSeconds: timeoutSeconds)
      }
      try enforceFailFast(on: late, failingSince: &serverErrorsSince, now: now)
      if now - startTime >= 1000 { logChangedWaitingReasons(of: late) }

      // A process that dies at once is active for a moment, so a live unit is asked again a second later.
      calls.pause(milliseconds: late.isEmpty ? 1000 : Self.pollMilliseconds(afterWaiting: now - startTime))
      waitWhileProbesFail(of: pending, startTime: startTime, deadline: min(deadline, now + 1000))
    }
  }

  /// Returns the units that are to blame for the wait. A live unit is not: it may prove steady after the deadline.
  ///
  /// Steps and queued or blocked units wait for services, so they are only to blame if no service is.
  private static func lateUnits(among pending: [WatchedUnit]) -> [WatchedUnit] {
    let late = pending.filter { $0.phase != .live }
    let lateServices = late.filter { $0.unit.role != .step && !$0.isWaitingForOtherUnit }
    return lateServices.isEmpty ? late : lateServices
  }

  /// Waits for up to a second until one of the units has started, unless one has already.
  private func waitForFirstStart(among pending: [WatchedUnit]) {
    let deadline = calls.milliseconds() + 1000
    let areAllAboutToStart = pending.allSatisfy { watched in
      watched.initialInvocationID != nil && (watched.phase == .queued || watched.phase == .stopping)
    }
    guard areAllAboutToStart else { return }
    var hasAnyStarted = false
    while !hasAnyStarted, calls.milliseconds() < deadline {
      hasAnyStarted = pending.contains { watched in
        let invocationID = readInvocationID(of: watched.unit.name)
        return invocationID != watched.initialInvocationID && invocationID != ""
      }
      // Most units are active a moment after they begin to start.
      calls.pause(milliseconds: hasAnyStarted ? 60 : 10)
    }
    // A busy node needs longer. Asking systemd takes a process each time, and most probes do not.
    while calls.milliseconds() < deadline,
      pending.allSatisfy({ !$0.hasCommandProbe && findProbeFailure(of: $0) != nil })
    {
      calls.pause(milliseconds: Self.pollMilliseconds(afterWaiting: 0))
    }
  }

  /// Returns the ID that changes with each start of a unit: empty if the unit has none, and `nil` if it cannot be read.
  ///
  /// Reading it takes no process. The interface is undocumented, so it only decides when to ask systemd.
  private func readInvocationID(of name: String) -> String? {
    ignoringIOErrors { () throws(InstallerError) -> String? in
      guard context.isRunningSystem, try context.tree.find("run/systemd/units") != nil else { return nil }
      return try context.tree.link("run/systemd/units/invocation:" + name) ?? ""
    } ?? nil
  }

  /// Repeats only the probes while all units are running but unready. Asking systemd takes a process, and most probes do not.
  private func waitWhileProbesFail(of pending: [WatchedUnit], startTime: Int, deadline: Int) {
    while calls.milliseconds() < deadline {
      for watched in pending {
        guard case .unready = watched.phase, !watched.hasCommandProbe, findProbeFailure(of: watched) != nil
        else { return }
      }
      calls.pause(milliseconds: Self.pollMilliseconds(afterWaiting: calls.milliseconds() - startTime))
    }
  }

  /// Logs why each unit is waited for, unless the reason is the one that was logged last.
  private func logChangedWaitingReasons(of late: [WatchedUnit]) {
    for watched in late {
      guard let reason = watched.waitingReason, reason != watched.lastLoggedReason else { continue }
      watched.lastLoggedReason = reason
      context.console.logWaiting(for: watched.unit.name, reason: reason)
    }
  }

  // MARK: Phases

  /// Gives the units a moment to start, asks systemd about them, and sets their phases. Throws if one has failed.
  private func updatePhases(of pending: [WatchedUnit]) throws(InstallerError) {
    waitForFirstStart(among: pending)
    manager.refreshStatus(of: pending.unitNames)
    for watched in pending { try updatePhase(of: watched) }
  }

  /// Sets a unit's phase from its status and its probes, and throws if it has failed.
  private func updatePhase(of watched: WatchedUnit) throws(InstallerError) {
    let name = watched.unit.name
    let status = manager.status(of: name)
    guard let phase = try watched.evaluate(status) else {
      throw manager.findWorstCrash(among: units.unitNames)
        ?? InstallerError(.rolledBack, "\(name) failed", unit: name)
    }
    watched.phase = phase
    if phase == .live, let reason = findProbeFailure(of: watched) {
      watched.phase = status.isActive ? .unready(reason: reason) : .starting
    }
    if watched.phase == .live {
      markDoneIfSteady(watched, status: status)
    } else {
      watched.liveSince = nil
    }
  }

  /// Records since when a unit is live, and marks it as done once that is long enough.
  private func markDoneIfSteady(_ watched: WatchedUnit, status: UnitStatus) {
    let now = calls.milliseconds()
    let liveSince = watched.liveSince ?? now
    watched.liveSince = liveSince
    guard now - liveSince >= steadySeconds(for: watched, status: status) * 1000 else { return }
    if !status.isActive {
      context.console.log(.info, "\(watched.unit.name) is starting; it may be waiting for other nodes")
    }
    watched.phase = .done
  }

  /// Returns how long a unit has to stay live.
  private func steadySeconds(for watched: WatchedUnit, status: UnitStatus) -> Int {
    guard status.isActive else { return Self.startingSteadySeconds }
    // Less than a second is enough only if the new process has answered a probe or has done its work.
    let hasStarted = status.lastStartAttempt != nil && !status.hasJob
    let isProven = hasStarted && (!watched.probes.isEmpty || watched.unit.role != .daemon)
    return max(requestedSteadySeconds ?? 1, isProven ? 0 : 1)
  }

  /// Runs a unit's probes until one fails, and returns its reason, or `nil` if all pass.
  private func findProbeFailure(of watched: WatchedUnit) -> String? {
    for probe in watched.probes {
      if let reason = probes.failureReason(of: probe) { return reason }
    }
    return nil
  }

  // MARK: Failures

  /// Returns whether all the units wait for a failed dependency, and systemd is starting no unit of the release.
  ///
  /// Each attempt to start a unit asks for its dependants again.
  private func arePermanentlyBlocked(_ pending: [WatchedUnit]) -> Bool {
    guard pending.allSatisfy({ $0.phase == .blocked }) else { return false }
    let names = release.units.names
    manager.refreshStatus(of: names)
    if names.contains(where: { manager.state(of: $0) == "activating" }) { return false }
    return pending.allSatisfy { manager.state(of: $0.unit.name) == "inactive" }
  }

  /// Tracks since when all late units are units of `--fail-fast` that answer with status 500, and throws if that is too long.
  ///
  /// The time does not count while another unit is starting, because that may be what they lack.
  private func enforceFailFast(on late: [WatchedUnit], failingSince: inout Int?, now: Int)
    throws(InstallerError)
  {
    guard !late.isEmpty, late.allSatisfy({ meetsFailFastCondition($0) }) else {
      failingSince = nil
      return
    }
    let firstFailureTime = failingSince ?? now
    failingSince = firstFailureTime
    if now - firstFailureTime >= Self.failFastSeconds * 1000 {
      let error = diagnoseFailure(of: late[0], afterSeconds: Self.failFastSeconds)
      throw error.replacing(
        message: error.message + "; a service that needs longer gets it with `start.timeout`")
    }
  }

  /// Returns whether a unit is named by `--fail-fast`, is unready, and answers a probe with status 500.
  private func meetsFailFastCondition(_ watched: WatchedUnit) -> Bool {
    guard case .unready = watched.phase, activation.options.failFastUnits.contains(watched.unit.name) else {
      return false
    }
    return watched.probes.compactMap { $0.broken }.contains { probes.failureReason(of: $0) == nil }
  }

  /// Returns the error for a unit that has not become live. A crash of any pending unit takes precedence.
  private func diagnoseFailure(of watched: WatchedUnit, afterSeconds seconds: Int) -> InstallerError {
    if let crash = manager.findWorstCrash(among: units.filter { $0.phase != .done }.unitNames) {
      return crash
    }
    let unit = watched.unit
    var problem: String
    switch watched.phase {
    case .stopping:
      problem = "took longer than \(unit.conduct.stopSeconds) s to stop"
    case .blocked:
      problem =
        "was not started, as a unit that it requires failed; run `systemctl --state=failed,activating` to see which"
    case .unready(let reason):
      problem = "runs, but is not ready after \(seconds) s: \(reason)"
      if let hint = PortDiagnosis(context: context, release: release).findHint(forUnit: unit.name) {
        problem += "; " + hint
      }
    default:
      problem =
        unit.role == .daemon ? "is not running after \(seconds) s" : "has not finished after \(seconds) s"
    }
    return InstallerError(.rolledBack, "\(unit.name) \(problem)", unit: unit.name)
  }
}
