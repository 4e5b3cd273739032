internal import FleetAccess
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// What the order of a plan cannot do for the services that move.
struct MoveCheck {
  private let plan: DeploymentPlan
  private var waves: [Name: Int] = [:]

  init(_ plan: DeploymentPlan) {
    self.plan = plan
    for (index, wave) in plan.schedule.waves.enumerated() { for node in wave.nodes { waves[node] = index } }
  }

  private var moves: [ServiceMove] { waves.isEmpty ? [] : plan.moves.services }
  private var isRollback: Bool { plan.options.goal == .rollback }

  /// A node without a step comes after all others.
  private func turn(_ node: Name) -> Int { waves[node] ?? .max }

  /// The lines of the plan.
  var notes: [String] {
    moves.map(\.service).filter { !$0.leavingNodes.isEmpty && !$0.arrivingNodes.isEmpty }.map {
      "\($0.name) moves from \($0.leavingNodes.sorted().abridged) to \($0.arrivingNodes.sorted().abridged)"
    } + outages.map { "outage: \($0.cause)" }
  }

  var outages: [(service: Name, cause: String)] {
    moves.compactMap { move in
      (gap(in: move.service) ?? earlyCall(move) ?? lateCall(move)).map { (move.service.name, $0) }
    }
  }

  private func gap(in service: ServicePlacement) -> String? {
    let old: [Name] = service.leavingNodes.intersection(service.servingNodes).sorted()
    guard let end = old.map(turn).max(), !service.nodesAfter.isEmpty || !isRollback,
      service.servingNodes.isDisjoint(with: service.nodesAfter),
      service.arrivingNodes.allSatisfy({ turn($0) >= end })
    else { return nil }
    let stop: String = "\(service.name) stops on \(old.abridged)"
    guard !service.arrivingNodes.isEmpty else {
      return "\(stop), and no other node is known to serve it"
        + (isRollback ? "" : "; deploy \(service.plannedNodes.sorted().abridged) too")
    }
    return "\(stop) before it is ready on \(service.arrivingNodes.sorted().abridged), "
      + (service.hasData
        ? "as it has data" : "as no order suits all services; run it on both nodes first")
  }

  private func earlyCall(_ move: ServiceMove) -> String? {
    let service: ServicePlacement = move.service
    let absent: Set<Name> = isRollback ? [] : service.plannedNodes.subtracting(service.nodesAfter)
    let new: [Name] = service.arrivingNodes.union(absent).sorted()
    let switching: [Name] = move.callers.flatMap { $0.affectedNodes.intersection($0.servingNodes) }.sorted()
    for caller in switching {
      guard let late = new.first(where: { $0 != caller && turn($0) >= turn(caller) }) else { continue }
      return "\(caller) calls \(service.name) on \(late) before it runs there"
        + (absent.contains(late) ? "; deploy \(late) too" : "")
    }
    return nil
  }

  private func lateCall(_ move: ServiceMove) -> String? {
    let service: ServicePlacement = move.service
    let sequence = { (node: Name) -> Int? in plan.moves.snapshot[node]?.status?.release?.sequence }
    for old in service.leavingNodes.intersection(service.servingNodes).sorted()
    where !service.nodesAfter.isEmpty {
      let late: [Name] = move.callingNodes.sorted().filter { caller in
        if plan.options.nodes.contains(caller) { return caller != old && waves[caller] ?? -1 >= turn(old) }
        guard let own = sequence(caller), let other = sequence(old) else { return true }
        return isRollback ? own >= other : own <= other
      }
      if !late.isEmpty {
        return "\(service.name) stops on \(old) while it is still called from \(late.abridged)"
      }
    }
    return nil
  }

  /// Services with data that would run on their old node and their new one.
  func report(in fleet: Fleet, suggestions: CommandSuggestions) -> Report {
    var report: Report = Report()
    for service in moves.map(\.service) where service.hasData {
      guard let new = service.arrivingNodes.sorted().min(by: { turn($0) < turn($1) }) else { continue }
      // A node cannot go back past its first release.
      let staying: Set<Name> = isRollback && service.plannedNodes.count == 1 ? [] : service.plannedNodes
      for old in service.runningNodes.subtracting(staying).union(
        service.runningNodes.intersection(service.leavingNodes)
      )
      .sorted()
      where old != new && turn(old) >= turn(new) {
        let units: [String] = service.sockets.sorted() + service.units.sorted()
        let stop: String = "systemctl stop " + units.map(shellWord).joined(separator: " ")
        report.add(
          Diagnostic(
            MoveRules.twoCopies,
            "\(service.name) has data, and would start on \(new) while it runs on \(old)",
            at: nil, help: "stop it first with `\(suggestions.command(running: stop, on: old.description))`",
            severity: isRollback ? .warning : fleet.compatibility.severity(of: MoveRules.twoCopies),
            node: new.description))
      }
    }
    return report
  }
}
