internal import Bundles
internal import InstallerCalls

/// The progress of one unit that a `UnitWatch` waits for.
final class WatchedUnit {
  enum Phase: Equatable {
    /// The process of the other release has not ended yet.
    case stopping
    /// The unit is waiting for its turn.
    case queued
    /// systemd has not tried to start the unit, because one that it requires has failed.
    case blocked
    case starting
    /// The process has ended, and systemd will restart it.
    case crashed(exitDescription: String)
    /// The unit is running, but one of its probes fails.
    case unready(reason: String)
    /// The unit is live, and has to stay so for a moment.
    case live
    case done
  }

  /// The number of restarts that prove a crash. A unit with a short restart delay may never be seen down.
  private static let unseenCrashRestarts: Int = 10

  let unit: ReleaseUnit
  /// The probes that must pass for the unit to count as live.
  let probes: [BundleManifest.Probe]
  var phase: Phase = .queued
  /// The invocation ID from before the start, or `nil` if it is unknown or the unit only reloads.
  var initialInvocationID: String?
  /// The number of exits after which the unit has failed, or `nil` for the default.
  var exitLimit: Int?
  /// The time since which the unit has been live without a break, in milliseconds.
  var liveSince: Int?
  var lastLoggedReason: String = ""

  private let initialStatus: UnitStatus
  /// Whether the unit may keep crashing until other nodes are up.
  private let needsOtherNodes: Bool
  /// Whether it is enough that the unit is starting, so that nothing waits for nodes that are down.
  private let countsStartingAsLive: Bool
  /// The status at the last crash, which systemd no longer reports while the unit restarts.
  private var lastCrash: UnitStatus?

  /// Begins to track a unit. `isNew` says that the previous release lacks it, so it may wait for what starts with it.
  init(
    _ unit: ReleaseUnit, of release: InstalledRelease, initialStatus: UnitStatus, isNew: Bool,
    isRollback: Bool
  ) {
    let formsQuorum = release.manifest.formsQuorum
    self.unit = unit
    self.initialStatus = initialStatus
    probes = isRollback ? [] : Self.livenessProbes(of: unit, formsQuorum: formsQuorum)
    needsOtherNodes =
      formsQuorum && unit.definition.live == nil && (isNew || Self.mayNeedCluster(unit, in: release))
    countsStartingAsLive = isRollback || formsQuorum
  }

  /// Whether the unit has not had its turn yet because of another unit.
  var isWaitingForOtherUnit: Bool { phase == .queued || phase == .blocked }

  /// Whether probing the unit starts a process.
  var hasCommandProbe: Bool {
    probes.contains { probe in
      if case .command = probe.kind { true } else { false }
    }
  }

  /// The reason to log for the wait, or `nil` if the unit is not the cause of it.
  var waitingReason: String? {
    switch phase {
    case .stopping: "it is stopping"
    case .starting: unit.role == .daemon ? "it is starting" : "it has not finished"
    case .crashed(let exitDescription): "it " + exitDescription
    case .unready(let reason): reason
    case .queued, .blocked, .live, .done: nil
    }
  }

  /// Returns the phase that systemd's status implies, regardless of probes, or `nil` if systemd has given up on the unit.
  ///
  /// It remembers a crash, and throws if the unit has crashed more often than it may.
  func evaluate(_ status: UnitStatus) throws(InstallerError) -> Phase? {
    // The times are unknown if systemd has not answered.
    let isUntried =
      status.lastStartAttempt != nil && status.lastStartAttempt == initialStatus.lastStartAttempt
    if status.hasJob, isUntried {
      if status.state == "deactivating" { return .stopping }
      return countsStartingAsLive ? .live : .queued
    }
    if status.state == "failed" { return nil }
    if status.state == "inactive", !status.hasJob {
      // The unit has done its work, or a condition has skipped it.
      if probes.isEmpty, !isUntried || countsStartingAsLive { return .done }
      return isUntried ? .blocked : .starting
    }
    if status.isActive { return .live }
    try checkForCrash(in: status)
    if status.isDown { return .crashed(exitDescription: status.exitDescription) }
    return countsStartingAsLive && status.state == "activating" ? .live : .starting
  }

  /// Remembers a crash, and throws if the unit is in a crash loop or is a daemon that died before it became active.
  private func checkForCrash(in status: UnitStatus) throws(InstallerError) {
    if status.isDown || (lastCrash == nil && status.restartCount >= Self.unseenCrashRestarts) {
      lastCrash = status
    }
    let isCrashLooping = exitLimit.map { status.exitCount >= $0 } ?? status.isCrashLooping
    if isCrashLooping, !needsOtherNodes, let lastCrash {
      if exitLimit != nil { throw lastCrash.attemptsError(restartCount: status.restartCount) }
      throw lastCrash.crashError(restartCount: status.restartCount)
    }
    let wasNeverActive = status.lastActivation != nil && status.lastActivation == initialStatus.lastActivation
    if status.isDown, wasNeverActive, !countsStartingAsLive, unit.role == .daemon {
      throw status.crashError(restartCount: status.restartCount)
    }
  }

  /// Returns a unit's liveness probe unless it needs a quorum that is still forming, and its readiness probe unless it
  /// needs any quorum.
  private static func livenessProbes(of unit: ReleaseUnit, formsQuorum: Bool) -> [BundleManifest.Probe] {
    var probes: [BundleManifest.Probe] = []
    if let live = unit.definition.live, live.quorum == nil || !formsQuorum { probes.append(live) }
    if let ready = unit.definition.ready, ready.quorum == nil { probes.append(ready) }
    return probes
  }

  /// Returns whether a unit is a first-boot step, belongs to a quorum, starts after a member of one, or requires any unit.
  private static func mayNeedCluster(_ unit: ReleaseUnit, in release: InstalledRelease) -> Bool {
    if unit.role == .step || unit.definition.ready?.quorum != nil || !unit.conduct.requires.isEmpty {
      return true
    }
    return release.manifest.quorums.contains { quorum in
      UnitText.runs(unit.definition, as: quorum.unit) || unit.conduct.after.contains(quorum.unit)
    }
  }
}

extension [WatchedUnit] {
  var unitNames: [String] { map { $0.unit.name } }
}
