internal import Bundles
internal import Host

/// The units of a node that are not well, whoever has installed them.
public struct UnitStates: Hashable, Sendable {
  /// What is wrong with a unit.
  public enum Trouble: Hashable, Sendable {
    case failed
    /// It runs with its former configuration.
    case notReloaded
    /// It has ended and waits for its restart, or runs since a recent one. With the number of restarts so far.
    case restarting(Int, isRunning: Bool)
    /// The boot waits for it, or it ran before and systemd has a job for it.
    case starting
    /// systemd refuses its file.
    case unloadable
    /// It ran before, is still wanted, and has ended without a failure.
    case stopped
    /// It is wanted, and systemd has not come to try it.
    case unstarted
    /// The activation has reported a failure of which no unit tells.
    case unexplained

    /// What follows the unit's name.
    public var text: String {
      switch self {
      case .failed: "has failed"
      case .notReloaded: "could not reload"
      case .restarting: "keeps restarting"
      case .starting: "is still starting"
      case .unloadable: "has a unit file that systemd cannot load"
      case .stopped: "ran before, and no longer does"
      case .unstarted: "was not started, as something that it needs is missing"
      case .unexplained: "has ended with status 4 of switch-to-configuration, which no unit explains"
      }
    }
  }

  /// By unit.
  public private(set) var troubles: [String: Trouble] = [:]
  /// Whether the unit of a switch runs.
  private(set) var isSwitching: Bool = false
  /// Services with a process.
  fileprivate var running: Set<String> = []
  /// Daemons that an active unit wants and that do not run, each with what is wrong if it ran before.
  private var absent: [String: Trouble] = [:]
  /// Services that an active unit wants, and that systemd has never tried to start.
  private var untried: Set<String> = []
  /// Whether a NixOS activation has ended with status 4.
  private var isIncomplete: Bool = false
  /// The users whose own units that activation could not update, as for a session without a manager.
  public private(set) var failedUsers: [String] = []
  /// Whether it has reported only the failures of those users.
  private var hasOnlyFailedUsers: Bool = false
  /// What may explain that status, also of units that do not count otherwise: any trouble, and restarts as `UNIT COUNT`.
  private var hasAnyTrouble: Bool = false
  private var restarts: Set<String> = []

  /// Reads what unit-states.sh prints: paragraphs of `PROPERTY=VALUE`. A unit that is well may have only its states.
  init(_ lines: [String]) {
    let units: [[String: String]] = lines.split(separator: "").map { paragraph in
      paragraph.reduce(into: [:]) { properties, line in
        let parts = line.split(separator: "=", maxSplits: 1).map(String.init)
        if parts.count == 2 { properties[parts[0]] = parts[1] }
      }
    }
    let recent = units.first?["Recent"]
    let isBooting = units.contains { $0["Id"] == "multi-user.target" && $0["ActiveState"] != "active" }
    // Such a socket starts an instance for each connection, which any port scanner can make fail.
    let connections = units.filter { $0["Accept"] == "yes" }.compactMap { $0["Id"] }.map {
      $0.dropLast(".socket".count) + "@"
    }
    let active: Set<String> = Set(units.filter { $0["ActiveState"] == "active" }.compactMap { $0["Id"] })
    isSwitching = units.contains { $0["Id"] == "imagegen-deploy.service" && $0["SubState"] == "running" }
    isIncomplete = units.first?["Incomplete"] == "yes"
    let userPrefix = "FailedUser="
    failedUsers = lines.filter { $0.hasPrefix(userPrefix) }.map { String($0.dropFirst(userPrefix.count)) }
    hasOnlyFailedUsers = !failedUsers.isEmpty && units.first?["FailedJob"] == nil
    hasAnyTrouble = units.contains { Self.trouble(of: $0, recent: recent, isBooting: false) != nil }
    for unit in units {
      if let name = unit["Id"], let count = unit["NRestarts"], count != "0" {
        restarts.insert("\(name) \(count)")
      }
    }
    for unit in units where unit["Transient"] != "yes" && unit["LoadState"] != "not-found" {
      // That step only says how the cluster was when the node booted.
      guard let name = unit["Id"], name != BundleManifest.Unit.clusterHealth,
        !connections.contains(where: { name.hasPrefix($0) })
      else { continue }
      troubles[name] = Self.trouble(of: unit, recent: recent, isBooting: isBooting)
      guard name.hasSuffix(".service"), name != BundleManifest.Unit.confirmationCountdown else { continue }
      if unit["SubState"] == "running" { running.insert(name) }
      guard Self.isAbsent(unit, beside: active) else { continue }
      let hasJob: Bool = unit["ActiveState"] != "inactive" || unit["Job", default: "0"] != "0"
      if unit["Type"] != "oneshot" { absent[name] = hasJob ? .starting : .stopped }
      if !hasJob, unit["ConditionTimestampMonotonic"] == "0" { untried.insert(name) }
    }
  }

  /// Whether a service is not active although a unit that is wants it. One that a socket or a timer starts may end when it likes.
  private static func isAbsent(_ unit: [String: String], beside active: Set<String>) -> Bool {
    let names = { (key: String) -> [String] in unit[key, default: ""].split(separator: " ").map(String.init) }
    return !["active", "reloading", "refreshing"].contains(unit["ActiveState", default: "active"])
      && unit["LoadState"] != "masked"
      && ["WantedBy", "RequiredBy", "UpheldBy"].flatMap(names).contains(where: active.contains)
      && !names("TriggeredBy").contains { active.contains($0) || !$0.hasSuffix(".socket") }
  }

  private static func trouble(of unit: [String: String], recent: String?, isBooting: Bool) -> Trouble? {
    let restarts = unit["NRestarts"].flatMap { Int($0) } ?? 0
    if unit["SubState"]?.contains("auto-restart") == true { return .restarting(restarts, isRunning: false) }
    if unit["ActiveState"] == "failed" { return .failed }
    if ["bad-setting", "error"].contains(unit["LoadState"]) { return .unloadable }
    if unit["ReloadResult", default: "success"] != "success" { return .notReloaded }
    let isStarting = unit["ActiveState"] == "activating"
    // After the day of the week, times in UTC sort as text.
    let start = String(unit["ExecMainStartTimestamp", default: ""].dropFirst(4))
    if restarts > 0, isStarting || recent.map({ start >= $0 }) == true {
      return .restarting(restarts, isRunning: true)
    }
    return isBooting && isStarting ? .starting : nil
  }

  /// Units that are in no state to be broken by a release. One that has restarted once, and runs, is well.
  public var failing: [String] {
    troubles.filter { ![.notReloaded, .restarting(1, isRunning: true)].contains($1) }.keys.sorted()
  }

  /// What is wrong now, and was not before.
  public func troubles(since before: UnitStates) -> [String: Trouble] {
    let excused = Set(before.failing)
    var found: [String: Trouble] = troubles.filter { unit, trouble in
      trouble != .notReloaded || before.troubles[unit] != .notReloaded
    }
    let ended: [String: Trouble] = absent.filter { before.running.contains($0.key) }
    found.merge(ended) { known, _ in known }
    if isIncomplete {
      let left: Set<String> = untried.subtracting(before.untried)
      found.merge(left.map { ($0, .unstarted) }) { known, _ in known }
      if found.isEmpty, !hasAnyTrouble, !hasOnlyFailedUsers, restarts.isSubset(of: before.restarts) {
        found["imagegen-deploy.service"] = .unexplained
      }
    }
    return found.filter { !excused.contains($0.key) }
  }
}

extension NodeShell {
  /// Seconds for which a unit has to run after a restart to count as well: before a switch, and after it.
  private static let (calmBefore, calmAfter) = (60, 10)

  /// The units of a node before a rollout changes it.
  ///
  /// - Parameter isUnconfirmed: The node runs an unconfirmed release, so the time before that one counts.
  public func unitsBefore(isUnconfirmed: Bool, on host: RemoteHost) async throws(ConnectionFailure)
    -> UnitStates
  {
    try await units(["units_before", "\(Self.calmBefore)", isUnconfirmed ? "earlier" : "now"], on: host)
  }

  /// The units of a node after its switch.
  public func unitsNow(since before: UnitStates?, on host: RemoteHost) async throws(ConnectionFailure)
    -> UnitStates
  {
    try await units(["all_units", "\(Self.calmAfter)"] + (before?.running.sorted() ?? []), on: host)
  }

  /// Forgets a failed switch, and starts those of the units again that were running before the rollout.
  public func tidyUp(reviving units: [String], on host: RemoteHost) async throws(ConnectionFailure) -> Outcome
  {
    try await command(Resource.unitStates + Self.callingArguments, ["tidy_up"] + units, on: host)
  }

  private func units(_ words: [String], on host: RemoteHost) async throws(ConnectionFailure) -> UnitStates {
    let result = try await step(Resource.unitStates + Self.callingArguments, words, on: host)
    guard result.status == 0 else {
      throw .silent("systemd does not list its units: \(Outcome(result).message)")
    }
    return UnitStates(
      result.output.split(separator: 10, omittingEmptySubsequences: false).map {
        String(decoding: $0, as: UTF8.self)
      })
  }
}
