public import Diagnostics
public import FleetModel

/// Finds the waits for a service's health that cannot end, because that service needs the waiting one.
///
/// Dependencies on one node have no cycles, so every such wait leads through a quorum, and only voters can cause it.
public struct EndlessWaitCheck {
  private let fleet: Fleet

  /// Returns `nil` if no awaited service can need the waiting one, so that the caller need not load any node.
  public init?(_ fleet: Fleet) {
    let hasCandidate = fleet.services.contains { name, facts in
      Self.addingPrerequisites(to: facts.awaitedServices, in: fleet).contains(name)
    }
    guard hasCandidate else { return nil }
    self.fleet = fleet
  }

  /// The nodes that the check needs, in order of name.
  public var voters: [Name] { Set(fleet.groups.values.flatMap { $0.voters.map(\.value) }).sorted() }

  /// Simulates a start of all voters at once, and reports each wait that is part of a deadlock.
  public func report(on nodes: [StartingNode]) -> Report {
    var report = Report()
    for isRequired in [true, false] {
      let start = FleetStart(
        nodes, groups: fleet.groups, starts: nodes.map { _ in 0 }, countsOrder: !isRequired)
      for event in nodes.indices.flatMap(start.events) where event.moment == .begun && start[event] == nil {
        let needs = nodes[event.node].services[event.service].needs
        for need in needs where need.point == .healthy && need.isRequired == isRequired {
          if let diagnostic = check(need, delaying: event, in: start) { report.add(diagnostic) }
        }
      }
    }
    return report
  }

  private static func addingPrerequisites(to names: Set<Name>, in fleet: Fleet) -> Set<Name> {
    var found = names
    var pending = Array(names)
    while let name = pending.popLast() {
      pending += (fleet.services[name]?.prerequisites ?? []).filter { found.insert($0).inserted }
    }
    return found
  }

  private func check(
    _ need: StartingNode.Service.Need, delaying event: FleetStart.Event, in start: FleetStart
  ) -> Diagnostic? {
    let node = start.nodes[event.node]
    guard let index = node.services.firstIndex(where: { $0.name == need.service }) else { return nil }
    let readiness = FleetStart.Event(node: event.node, service: index, moment: .ready)
    guard let groups = findQuorums(from: readiness, to: event, in: start), !groups.isEmpty else { return nil }

    let waiting = node.services[event.service].name
    let quorums = groups.map { "a majority of group \($0)" }.joined(separator: ", which needs ")
    // If the unit itself is active only with its quorum, waiting for its start is the same deadlock.
    let startsWithQuorum = node.services[index].started == .ready
    return Diagnostic(
      BringUpRules.endlessHealthWait,
      "\(waiting) waits for \(need.service) to be healthy, but that needs \(quorums), which needs \(waiting) to run",
      at: need.span,
      help: startsWithQuorum
        ? "remove this dependency" : "use \(need.service) instead, which waits only for its start",
      severity: need.isRequired ? .error : .warning, node: node.name.description)
  }

  /// Returns the groups on the shortest chain of unmet waits from one event to another, or `nil` if there is no chain.
  private func findQuorums(
    from first: FleetStart.Event, to last: FleetStart.Event, in start: FleetStart
  ) -> [Name]? {
    var visited: Set<FleetStart.Event> = [first]
    var queue: ArraySlice<(event: FleetStart.Event, groups: [Name])> = [(first, [])]
    while let (event, groups) = queue.popFirst() {
      if event == last { return groups }
      for obstacle in start.obstacles(to: event) {
        switch obstacle {
        case .event(let next, _):
          if visited.insert(next).inserted { queue.append((next, groups)) }
        case .majority(let group):
          for next in start.voters(of: group).compactMap(\.event) where visited.insert(next).inserted {
            queue.append((next, groups + [group.name.value]))
          }
        case .machine, .leader: break
        }
      }
    }
    return nil
  }
}
