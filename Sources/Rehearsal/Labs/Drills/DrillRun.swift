public import Diagnostics
internal import Encodings
public import FleetModel
internal import Host
internal import NodeUnits

/// `lab drill`: plays drills one after the other, and leaves the lab with the profiles' release. It runs in the lab's network.
public struct DrillRun {
  private static let distance: TimeSpan = TimeSpan(milliseconds: 50)

  private let fleet: DrilledFleet
  /// What the hosts run in place of the profiles' release.
  private var variation: Variation?
  /// Whether they are known to run either. Before, they may have that of an earlier commit.
  private var isCurrent: Bool = false
  /// One update serves two drills.
  private var watched: WatchedUpdate?

  /// - Parameter profiles: As `--profiles` takes it.
  public init(_ lab: Lab, fleet: Fleet, nodes: [Node], profiles: String) throws(CommandFailure) {
    let hosts: [Name] = lab.hosts
    if let missing = nodes.first(where: { !hosts.contains($0.name.value) }) {
      throw CommandFailure(
        status: .findings, message: "a drill needs the whole fleet, and \(missing.name.value) has no host",
        help: "run `\(imagegen: .labUp, fleet.name.value)`")
    }
    self.fleet = DrilledFleet(
      lab: lab, fleet: fleet, nodes: nodes, program: [try OwnProgram.path(), "--profiles", profiles])
  }

  /// - Parameter show: Takes each result as it comes.
  public nonisolated(nonsending) mutating func play(
    _ drills: [Drill], tell: (String) -> Void, show: (DrillResult) throws(CommandFailure) -> Void
  ) async throws(CommandFailure) {
    try await restore(tell: tell)
    for drill in Drill.defaults where drills.contains(drill) {
      var result: DrillResult
      var clients: Clients?
      do throws(DrillEnd) {
        if drill == .badRelease, variation != nil { isCurrent = false }
        if drill == .badRelease { try await makeCurrent() }
        if drill != .closedPorts { clients = Clients(of: fleet) }
        result = DrillResult(drill: drill, verdict: .passed, detail: try await play(drill))
      } catch {
        switch error {
        case .failed(let reason): result = DrillResult(drill: drill, verdict: .failed, detail: reason)
        case .skipped(let reason): result = DrillResult(drill: drill, verdict: .skipped, detail: reason)
        case .broken(let failure):
          _ = await clients?.finish()
          throw failure
        }
      }
      let figures: ClientFigures? = await clients?.finish()
      if result.verdict != .skipped { result.clients = figures }
      try show(result)
      if result.verdict == .failed { try await restore(tell: tell) }
    }
    // After a bad release the hosts have the right one, but the results of the last build are not it.
    if variation != nil || drills.contains(.badRelease), let failure = await fleet.deploy(nil) {
      throw Self.notReady(failure)
    }
  }

  private nonisolated(nonsending) mutating func play(_ drill: Drill) async throws(DrillEnd) -> String {
    switch drill {
    case .update: return try await update().judgeAvailability()
    case .closedPorts: return try await update().judgePorts(beside: await fleet.undeclaredPorts())
    case .crash: return try await fleet.crash()
    case .power:
      let time: String = secondsText(milliseconds: try await fleet.cutPower())
      let wasInSwitch: Bool = try await fleet.cutPowerInSwitch(to: try await nextVariation())
      return "each node is ready again within \(time)"
        + (wasInSwitch ? "; a cut in a switch does no harm" : "")
    case .cable: return try await fleet.cutCable()
    case .coldStart:
      let time: String = secondsText(milliseconds: try await fleet.startCold())
      return "all ready after \(time)" + (await fleet.simulatedStart().map { "; simulated: \($0)" } ?? "")
    case .badRelease: return try await fleet.deployBadReleases()
    case .distance: return try await deployFromAfar()
    case .sandbox: throw .skipped("it runs in a copy of the lab, and not among these drills")
    }
  }

  /// The update that the profiles ask for; without one, a restart of everything.
  private nonisolated(nonsending) mutating func update() async -> WatchedUpdate {
    if let watched { return watched }
    var update: WatchedUpdate = await WatchedUpdate(of: fleet, to: nil)
    if update.failure == nil, !update.hasChanged {
      variation = .changed
      update = await WatchedUpdate(of: fleet, to: variation)
    }
    (watched, isCurrent) = (update, update.failure == nil)
    return update
  }

  private nonisolated(nonsending) mutating func deployFromAfar() async throws(DrillEnd) -> String {
    let (next, usual): (Variation?, TimeSpan) = (try await nextVariation(), fleet.lab.latency)
    let latency: TimeSpan = max(usual, Self.distance)
    do throws(CommandFailure) { try fleet.lab.setLatency(latency) } catch { throw .skipped(error.message) }
    let start: Int = HostClock.milliseconds
    let failure: String? = await fleet.deploy(next)
    let time: String = secondsText(milliseconds: HostClock.milliseconds - start)
    try fleet.change { lab throws(CommandFailure) in try lab.setLatency(usual) }
    if let failure { throw .failed(failure) }
    return "an update takes \(time) with a round trip of \(latency)"
  }

  /// A release that differs from the active one, for the caller to deploy.
  private nonisolated(nonsending) mutating func nextVariation() async throws(DrillEnd) -> Variation? {
    try await makeCurrent()
    variation = variation == nil ? .changed : nil
    return variation
  }

  private nonisolated(nonsending) mutating func makeCurrent() async throws(DrillEnd) {
    guard !isCurrent else { return }
    if let failure = await fleet.deploy(nil) {
      throw .skipped("the profiles' release does not deploy: \(failure)")
    }
    (variation, isCurrent) = (nil, true)
  }

  /// Undoes what a failed or interrupted drill has left, and deploys to hosts that have no release.
  private nonisolated(nonsending) mutating func restore(tell: (String) -> Void) async throws(CommandFailure) {
    try fleet.lab.mend(fleet.names)
    try fleet.lab.powerOn(fleet.names)
    isCurrent = false
    if await fleet.releases().count < fleet.names.count {
      tell("deploying \(fleet.fleet.name.value) first")
      if let failure = await fleet.failure(ofDeploying: nil, options: ["--start-empty"]) {
        throw Self.notReady(failure.message)
      }
    }
    for node in fleet.nodes where await fleet.flaw(of: node.name.value) != nil {
      let units: [String] = node.services.flatMap(\.startedUnits)
      await fleet.console(of: node.name.value, ["systemctl", "reset-failed", "--"] + units)
      await fleet.console(of: node.name.value, ["systemctl", "start", "--no-block", "--"] + units)
    }
    do throws(DrillEnd) { try await fleet.waitUntilReady("after it was started") } catch {
      switch error {
      case .failed(let reason), .skipped(let reason): throw Self.notReady(reason)
      case .broken(let failure): throw failure
      }
    }
  }

  private static func notReady(_ reason: String) -> CommandFailure {
    CommandFailure(
      status: .findings, message: "the fleet does not run in the lab: \(reason)",
      help: "run `\(imagegen: .deploy)` and `\(imagegen: .logs)` to see why")
  }
}

extension DrilledFleet {
  /// How long `imagegen bringup` expects a start to take, by the estimates in the profiles.
  fileprivate func simulatedStart() async -> TimeSpan? {
    let result: HostProgram.Result? = try? await HostProgram.runAside(
      program + ["--format", "json", "bringup", "\(fleet.name.value)"])
    let steps: [JSONValue] = (try? JSONReader.parse(result?.output ?? []))?["steps"]?.elements ?? []
    return steps.isEmpty
      ? nil : TimeSpan(milliseconds: steps.reduce(0) { $0 + ($1["milliseconds"]?.number ?? 0) })
  }
}
