internal import Bundles
internal import InstallerCalls

/// Waits until units of a release live. It is made before they are started, to tell their next start from their last one.
struct UnitWatch {
  /// How long a unit may take to become active, and to live, unless it asks for more; in seconds.
  static let defaultTimeoutSeconds = 120
  /// The same for a unit of `--fail-fast` that answers 500.
  private static let patienceWithErrors: Int = 10

  /// Milliseconds until a service that is not ready is asked again: most are quick, and a slow one is asked less often.
  static func pollMilliseconds(afterWaiting waited: Int) -> Int { min(1000, max(100, waited / 10)) }

  private final class Watched {
    let unit: ReleaseUnit
    let probes: [BundleManifest.Probe]
    /// It may crash until other nodes are there.
    let needsOthers: Bool
    let before: UnitStatus
    /// What `invocation(of:)` said then; `nil` for a unit that is not about to start.
    var invocation: String?
    var phase = Phase.queued
    /// When it was first seen to live, and to do so ever since.
    var since: Int?
    /// How it was last seen down. While it starts again, systemd no longer tells that.
    var crash: UnitStatus?
    /// See `Conduct.attempts`.
    var attempts: Int?
    /// The last that was said of it.
    var told = ""

    init(
      _ unit: ReleaseUnit, probes: [BundleManifest.Probe], needsOthers: Bool, before: UnitStatus
    ) {
      (self.unit, self.probes, self.needsOthers, self.before) = (unit, probes, needsOthers, before)
    }
  }

  private enum Phase: Equatable {
    /// The process of the other release has not ended.
    case stopping
    /// It waits for its turn.
    case queued
    /// systemd did not try to start it, as something that it requires has failed.
    case blocked
    case starting
    /// It has ended like this, and systemd will start it again.
    case crashed(String)
    /// It runs, and this is what its probe says.
    case unready(String)
    /// It has to stay so for a moment.
    case up
    case done
  }

  private let activation: Activation
  private let release: InstalledRelease
  private let probes: ReleaseProbes
  /// Nothing waits for nodes that are down: a service that is starting counts as one that lives.
  private let isAlone: Bool
  /// The operator's limit. It is for the release on trial, and not for the way back.
  private let timeout: Int?
  /// The same for the time for which services stay ready.
  private let steady: Int?
  private let units: [Watched]
  private var calls: any InstallerCalls { activation.context.tree.calls }
  private var manager: ServiceManager { activation.context.serviceManager }

  /// - Parameter previousUnits: The units of the release to go back to. A new one may have to wait for what starts with it.
  init(
    activation: Activation, release: InstalledRelease, units: [ReleaseUnit], reloading: [ReleaseUnit],
    previousUnits: [String], isRollback: Bool
  ) {
    self.activation = activation
    self.release = release
    self.probes = ReleaseProbes(tree: activation.context.tree, manifest: release.manifest)
    let forms = release.manifest.formsQuorum
    isAlone = isRollback || forms
    timeout = isRollback ? nil : activation.options.timeout
    steady = isRollback ? nil : activation.options.steadySeconds
    activation.context.serviceManager.prefetchStatus(of: (units + reloading).names)
    self.units = (units + reloading).map { unit in
      // What tells that it lives; never a quorum.
      var probes = [unit.definition.live].compactMap { $0 }
      if let ready = unit.definition.ready, ready.quorum == nil { probes.append(ready) }
      probes = isRollback ? [] : probes.filter { $0.quorum == nil || !forms }
      let clusterUnits = release.manifest.quorums.map { $0.unit }
      let usesCluster =
        unit.role == .step || unit.definition.ready?.quorum != nil || !unit.conduct.requires.isEmpty
        || clusterUnits.contains { UnitText.runs(unit.definition, as: $0) || unit.conduct.after.contains($0) }
      return Watched(
        unit, probes: probes,
        needsOthers: forms && unit.definition.live == nil
          && (usesCluster || !previousUnits.contains(unit.name)),
        before: activation.context.serviceManager.status(of: unit.name))
    }
    for watched in self.units.prefix(units.count) {
      watched.invocation = invocation(of: watched.unit.name)
      if previousUnits.contains(watched.unit.name) { watched.attempts = watched.unit.conduct.attempts }
    }
  }

  func wait() throws(InstallerError) {
    let services = units.map { $0.unit }.filter { $0.role != .step }
    let patience = timeout ?? services.reduce(Self.defaultTimeoutSeconds) { max($0, $1.conduct.startSeconds) }
    let began = calls.milliseconds()
    var deadline = began + patience * 1000
    var waiting = units
    var brokenSince: Int?
    while true {
      awaitStart(of: waiting)
      manager.refreshStatus(of: waiting.map { $0.unit.name })
      for unit in waiting { unit.phase = try look(at: unit) }
      let count = waiting.count
      waiting.removeAll { $0.phase == .done }
      guard let first = waiting.first else { return }
      let now = calls.milliseconds()
      // The time to start begins when the old processes have gone. Without a limit for all, a unit that is ordered after
      // another one has its own.
      let isStopping = waiting.contains { $0.phase == .stopping } && now < began + services.stopSeconds * 1000
      if isStopping || waiting.count < count && timeout == nil { deadline = now + patience * 1000 }
      // Whoever is up when time is up may show that it stays so.
      var late = waiting.filter { $0.phase != .up }
      // A step waits for services, so it is only the cause where none of them is late.
      let causes = late.filter { $0.unit.role != .step && $0.phase != .queued && $0.phase != .blocked }
      if !causes.isEmpty { late = causes }
      if waiting.allSatisfy({ $0.phase == .blocked }), !mayBeRequested(waiting) {
        throw failure(first, after: patience)
      }
      if now >= deadline, !late.isEmpty {
        throw failure(late.first { $0.phase != .queued && $0.phase != .blocked } ?? late[0], after: patience)
      }
      // While another unit is starting, that may be what they lack.
      brokenSince = !late.isEmpty && late.allSatisfy({ isBroken($0) }) ? brokenSince ?? now : nil
      if let brokenSince, now - brokenSince >= Self.patienceWithErrors * 1000 {
        throw failure(late[0], after: Self.patienceWithErrors)
      }
      if now - began >= 1000 { for unit in late { tell(unit) } }
      // A process that dies at once was active for a moment: it is asked again a second later.
      calls.pause(milliseconds: late.isEmpty ? 1000 : Self.pollMilliseconds(afterWaiting: now - began))
      awaitProbes(of: waiting, since: began, until: min(deadline, now + 1000))
    }
  }

  /// Whether systemd is still trying a unit of the release. Its next attempt asks for its dependants again.
  private func mayBeRequested(_ blocked: [Watched]) -> Bool {
    let names: [String] = release.units.names
    manager.refreshStatus(of: names)
    return names.contains { manager.state(of: $0) == "activating" }
      || blocked.contains { manager.state(of: $0.unit.name) != "inactive" }
  }

  /// Changes with each start of a unit, and takes no process. It is not a documented interface, so it only says when to ask.
  private func invocation(of name: String) -> String? {
    let tree: NodeTree = activation.context.tree
    return ignoringIOErrors { () throws(InstallerError) -> String? in
      guard activation.context.isRunningSystem, try tree.find("run/systemd/units") != nil else { return nil }
      return try tree.link("run/systemd/units/invocation:" + name) ?? ""
    } ?? nil
  }

  /// Waits up to a second while none of the units has begun to start.
  private func awaitStart(of waiting: [Watched]) {
    let end: Int = calls.milliseconds() + 1000
    guard waiting.allSatisfy({ $0.invocation != nil && ($0.phase == .queued || $0.phase == .stopping) })
    else { return }
    var hasBegun: Bool = false
    while !hasBegun, calls.milliseconds() < end {
      hasBegun = waiting.contains { ![$0.invocation, ""].contains(invocation(of: $0.unit.name)) }
      // Most are active a moment later.
      calls.pause(milliseconds: hasBegun ? 60 : 10)
    }
  }

  /// Asking systemd takes a process, and most probes take none. While all that is left runs and does not answer, only they
  /// are repeated.
  private func awaitProbes(of waiting: [Watched], since began: Int, until end: Int) {
    let areSilent = { () -> Bool in
      waiting.allSatisfy { watched in
        guard case .unready = watched.phase, !watched.probes.contains(where: { $0.startsProcess }) else {
          return false
        }
        return refusal(of: watched) != nil
      }
    }
    while calls.milliseconds() < end, areSilent() {
      calls.pause(milliseconds: Self.pollMilliseconds(afterWaiting: calls.milliseconds() - began))
    }
  }

  private func look(at watched: Watched) throws(InstallerError) -> Phase {
    let name = watched.unit.name
    let history = manager.status(of: name)
    let state = history.state
    // Both are unknown where systemd has not answered.
    let isUntried =
      history.lastStartAttempt != nil && history.lastStartAttempt == watched.before.lastStartAttempt
    let hasNotStarted =
      history.lastActivation != nil && history.lastActivation == watched.before.lastActivation
    let isActive = state == "active" || state == "reloading"
    var phase = Phase.up
    if history.hasJob, isUntried {
      phase = state == "deactivating" ? .stopping : isAlone ? .up : .queued
    } else if state == "failed" {
      throw manager.findWorstCrash(among: units.map { $0.unit.name })
        ?? InstallerError(.rolledBack, "\(name) failed", unit: name)
    } else if state == "inactive", !history.hasJob {
      // It has done its work, or a condition has skipped it.
      if watched.probes.isEmpty, !isUntried || isAlone { return .done }
      phase = isUntried ? .blocked : .starting
    } else if !isActive {
      // With a short delay between its starts, it may never be seen down.
      if history.isDown || watched.crash == nil && history.restartCount >= 10 { watched.crash = history }
      let isLoop: Bool = watched.attempts.map { history.exitCount >= $0 } ?? history.isCrashLooping
      if isLoop, !watched.needsOthers, let crash = watched.crash {
        throw crash.crashError(restartCount: history.restartCount)
      }
      if history.isDown, hasNotStarted, !isAlone, watched.unit.role == .daemon {
        throw history.crashError(restartCount: history.restartCount)
      }
      if !isAlone || state != "activating" || history.isDown { phase = .starting }
      if history.isDown { phase = .crashed(history.exitDescription) }
    }
    if phase == .up, let answer = refusal(of: watched) { phase = isActive ? .unready(answer) : .starting }
    guard phase == .up else {
      watched.since = nil
      return phase
    }
    let now = calls.milliseconds()
    let since = watched.since ?? now
    watched.since = since
    // Less than a second will do where the new process has answered, or has done its work.
    let hasShown =
      history.lastStartAttempt != nil && !history.hasJob
      && (!watched.probes.isEmpty || watched.unit.role != .daemon)
    let seconds = isActive ? max(steady ?? 1, hasShown ? 0 : 1) : 5
    guard now - since >= seconds * 1000 else { return .up }
    if !isActive {
      activation.context.console.log(.info, "\(name) is starting; it may be waiting for other nodes")
    }
    return .done
  }

  private func refusal(of watched: Watched) -> String? {
    for probe in watched.probes { if let answer = probes.failureReason(of: probe) { return answer } }
    return nil
  }

  private func isBroken(_ watched: Watched) -> Bool {
    guard case .unready = watched.phase, activation.options.failFastUnits.contains(watched.unit.name) else {
      return false
    }
    return watched.probes.compactMap { $0.broken }.contains { probes.failureReason(of: $0) == nil }
  }

  /// Says what a unit is waited for, whenever that changes.
  private func tell(_ watched: Watched) {
    let reason: String
    switch watched.phase {
    case .stopping: reason = "it is stopping"
    case .starting: reason = watched.unit.role == .daemon ? "it is starting" : "it has not finished"
    case .crashed(let end): reason = "it " + end
    case .unready(let answer): reason = answer
    case .queued, .blocked, .up, .done: return
    }
    guard reason != watched.told else { return }
    watched.told = reason
    activation.context.console.logWaiting(for: watched.unit.name, reason: reason)
  }

  /// Says so if a unit listens on none of its ports. Afterwards it is gone, and nobody can look.
  private func otherPorts(of unit: String) -> String {
    let wanted: [Int] = release.manifest.ports.filter { $0.unit == unit && $0.transport == "tcp" }.map {
      $0.number
    }
    guard activation.context.isRunningSystem, !wanted.isEmpty,
      let sockets = ignoringIOErrors({ () throws(InstallerError) in
        try ListeningSockets.find(in: activation.context.tree) { transport, _ in transport == "tcp" }
      })
    else { return "" }
    let bound: [ListeningSockets.Socket] = sockets.filter { wanted.contains($0.port) }
    guard bound.isEmpty else {
      let isUnsaid: Bool = release.manifest.ports.allSatisfy { $0.unit != unit || $0.address == nil }
      return isUnsaid && bound.allSatisfy { !$0.isLoopback && !$0.isWildcard }
        ? "; it does not listen on the loopback address, so set the `network` of its port" : ""
    }
    let text = { (ports: [Int]) -> String in Set(ports.map { "\($0)" }).sorted().joined(separator: ", ") }
    let own: [Int] = sockets.filter { $0.owner == unit }.map { $0.port }
    return own.isEmpty
      ? "; nothing listens on port \(text(wanted))"
      : "; it listens on port \(text(own)), not on \(text(wanted))"
  }

  private func failure(_ watched: Watched, after seconds: Int) -> InstallerError {
    let name = watched.unit.name
    if let crash = manager.findWorstCrash(among: units.filter { $0.phase != .done }.map { $0.unit.name }) {
      return crash
    }
    let message =
      switch watched.phase {
      case .stopping: "took longer than \(watched.unit.conduct.stopSeconds) s to stop"
      case .blocked:
        "was not started, as a unit that it requires failed; run `systemctl --state=failed,activating` to see which"
      case .unready(let answer): "runs, but is not ready after \(seconds) s: \(answer)" + otherPorts(of: name)
      default:
        watched.unit.role == .daemon
          ? "is not running after \(seconds) s" : "has not finished after \(seconds) s"
      }
    return InstallerError(.rolledBack, "\(name) \(message)", unit: name)
  }
}

extension BundleManifest.Probe {
  fileprivate var startsProcess: Bool { if case .command = kind { true } else { false } }
}
