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
    /// The boot waits for it.
    case starting

    /// What follows the unit's name.
    public var text: String {
      switch self {
      case .failed: "has failed"
      case .notReloaded: "could not reload"
      case .restarting: "keeps restarting"
      case .starting: "is still starting"
      }
    }
  }

  /// By unit.
  public private(set) var troubles: [String: Trouble] = [:]

  /// Reads what unit-states.sh prints: paragraphs of `PROPERTY=VALUE`.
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
    for unit in units where unit["Transient"] != "yes" && unit["LoadState"] != "not-found" {
      // That step only says how the cluster was when the node booted.
      guard let name = unit["Id"], name != BundleManifest.Unit.clusterHealth,
        !connections.contains(where: { name.hasPrefix($0) })
      else { continue }
      troubles[name] = Self.trouble(of: unit, recent: recent, isBooting: isBooting)
    }
  }

  private static func trouble(of unit: [String: String], recent: String?, isBooting: Bool) -> Trouble? {
    let restarts = unit["NRestarts"].flatMap { Int($0) } ?? 0
    if unit["SubState"]?.contains("auto-restart") == true { return .restarting(restarts, isRunning: false) }
    if unit["ActiveState"] == "failed" { return .failed }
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
    return troubles.filter { unit, trouble in
      !excused.contains(unit) && (trouble != .notReloaded || before.troubles[unit] != .notReloaded)
    }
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
  public func unitsNow(on host: RemoteHost) async throws(ConnectionFailure) -> UnitStates {
    try await units(["all_units", "\(Self.calmAfter)"], on: host)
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
