internal import SystemdUnits

/// Finds the ordering cycles that no boot runs into, but a running host does.
///
/// systemd leaves the jobs that would change nothing out of a transaction. So the start of a unit ignores the units that
/// are active already, while a shutdown orders all of these at once, however they were started.
public struct LaterCycleSearch {
  /// The targets that put a host to sleep.
  public static let sleepTargets: [String] = [
    "suspend.target", "hibernate.target", "hybrid-sleep.target", "suspend-then-hibernate.target",
  ]
  /// The targets that end a manager.
  public static let shutdownTargets: [String] = [
    "poweroff.target", "reboot.target", "halt.target", "kexec.target", "exit.target",
  ]
  /// The targets that a desktop starts in a user's manager.
  public static let sessionTargets: [String] = [
    "graphical-session-pre.target", "graphical-session.target", "xdg-desktop-autostart.target",
  ]
  /// The number of events that are tried, with one walk through the graph each.
  private static let eventLimit: Int = 64

  private let graph: UnitGraph
  private let stock: StockKnowledge
  private let index: GraphIndex
  private let pulls: PullIndex
  private let starts: LaterStarts

  public init(_ graph: UnitGraph, stock: StockKnowledge) {
    self.graph = graph
    self.stock = stock
    index = GraphIndex(graph)
    pulls = PullIndex(graph)
    starts = LaterStarts(in: graph, dependencies: index.outgoing, stock: stock)
  }

  /// Returns one cycle for each set of own lines that cause any.
  ///
  /// - Parameter knownCauses: The ordering dependencies of the cycles that are reported already.
  public func findCycles(without knownCauses: [DependencyEdge]) -> [OrderingCycle] {
    var causes = knownCauses
    var cycles: [OrderingCycle] = []
    for event in events(without: knownCauses) {
      let found = findCycles(startedBy: event, without: causes)
      causes += found.flatMap { graph.ownCauses(among: $0.edges) }
      cycles += found
    }
    return cycles + findCyclesOfStopJobs(without: causes)
  }

  /// Returns the events that start a unit of any ring.
  private func events(without causes: [DependencyEdge]) -> ArraySlice<Int> {
    let suspects = RingSearch(in: graph, without: causes).unitsInRings.filter { !isActiveSinceBoot($0) }
    let startsSuspect = pulls.turned(graph).marks(from: suspects) { $0.pullsIn }
    let usual = (Self.sleepTargets + Self.shutdownTargets).compactMap(graph.node(named:))
    return (usual + graph.events(stock: stock)).filter { startsSuspect[$0] && !starts.isStartedAtBoot[$0] }
      .prefix(Self.eventLimit)
  }

  private func findCycles(startedBy event: Int, without causes: [DependencyEdge]) -> [OrderingCycle] {
    let isPulledIn = pulls.marks(from: [event]) { $0.pullsIn }
    let isRequired = pulls.marks(from: [event]) { $0.isMandatory }
    return findRings(without: causes) { isPulledIn[$0] && !isActiveSinceBoot($0) }.map { ring in
      OrderingCycle(ring, anchor: event, victims: ring.units.filter { !isRequired[$0] }, occasion: .event)
    }
  }

  private func findCyclesOfStopJobs(without causes: [DependencyEdge]) -> [OrderingCycle] {
    guard let shutdown = graph.node(named: "shutdown.target") else { return [] }
    let rings = findRings(without: causes) {
      starts.isStarted[$0] && staysActive($0) && index.isStoppedAtShutdown($0)
    }
    return rings.compactMap { ring in
      let needed = starts.starts(of: ring.units)
      guard !needed.isEmpty, isLikely(ring, after: needed), !hasOppositeConditions(ring) else { return nil }
      return OrderingCycle(ring, anchor: shutdown, victims: ring.units, occasion: .stop(after: needed))
    }
  }

  /// Returns the rings whose units all have a job, and can be active together.
  private func findRings(without causes: [DependencyEdge], hasJob: (Int) -> Bool) -> [Ring] {
    var search = RingSearch(in: graph, among: graph.nodes.indices.map(hasJob), without: causes)
    return search.findRings(limitedToOwnUnits: true).filter { !hasConflict($0) }
  }

  /// Returns whether the files give reason to expect some starts.
  ///
  /// A unit that nothing starts counts only in a cycle through systemd's own units, which it has on every host.
  private func isLikely(_ ring: Ring, after needed: [LaterStart]) -> Bool {
    let requestCount = needed.count { $0.cause == .request }
    return requestCount == 0
      || requestCount == 1
        && ring.units.contains { starts.isStartedAtBoot[$0] && stock.has(graph.nodes[$0].name) }
  }

  private func isActiveSinceBoot(_ unit: Int) -> Bool { starts.isStartedAtBoot[unit] && staysActive(unit) }

  private func staysActive(_ unit: Int) -> Bool {
    guard graph.nodes[unit].name.type == .service, let settings = loadedUnit(unit) else { return true }
    return settings.value(.type) != "oneshot" || settings.flag(.remainAfterExit, false)
  }

  /// Returns whether two units exclude each other, among those of a ring and those that they require.
  private func hasConflict(_ ring: Ring) -> Bool {
    let isNeeded = pulls.marks(from: ring.units) { $0.isMandatory }
    return graph.nodes.indices.contains { unit in
      isNeeded[unit] && index.outgoing[unit].contains { $0.kind == .conflicts && isNeeded[Int($0.to)] }
    }
  }

  private func hasOppositeConditions(_ ring: Ring) -> Bool {
    let conditions = ring.units.compactMap(loadedUnit).flatMap { unit in
      unit.settings.indices.filter { unit.settings[$0].kind == .condition && unit.isInEffect($0) }.map {
        unit.settings[$0]
      }
    }
    let lines = Set(conditions.map { "\($0.name)=\($0.value)" })
    return conditions.contains { lines.contains("\($0.name)=!\($0.value)") }
  }

  private func loadedUnit(_ unit: Int) -> LoadedUnit? { graph.nodes[unit].unit.map { graph.set.units[$0] } }
}
