internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// Finds the outages and the duplicated data that a plan's order cannot avoid when services move between
/// nodes.
struct MoveCheck {
  private let plan: DeploymentPlan
  private var waveIndices: [Name: Int] = [:]

  init(_ plan: DeploymentPlan) {
    self.plan = plan
    for (index, wave) in plan.schedule.waves.enumerated() {
      for node in wave.nodes { waveIndices[node] = index }
    }
  }

  private var moves: [ServiceMove] { waveIndices.isEmpty ? [] : plan.moves.services }
  private var isRollback: Bool { plan.options.goal == .rollback }

  /// The lines of the plan that describe the moves and their outages.
  var notes: [String] {
    let movingServices = moves.map(\.service).filter { !$0.leavingNodes.isEmpty && !$0.arrivingNodes.isEmpty }
    let moveNotes = movingServices.map { service in
      "\(service.name) moves from \(service.leavingNodes.sorted().abridged) to \(service.arrivingNodes.sorted().abridged)"
    }
    return moveNotes + outages.map { "outage: \($0.cause)" }
  }

  /// The services whose requests fail during their move, each with the first cause.
  var outages: [(service: Name, cause: String)] {
    moves.compactMap { move in
      let cause =
        describeDowntime(of: move.service) ?? describeEarlyCall(in: move) ?? describeLateCall(in: move)
      return cause.map { (move.service.name, $0) }
    }
  }

  /// Reports services with data that would run on their old node and their new one at the same time.
  func report(in fleet: Fleet, suggestions: CommandSuggestions) -> Report {
    var report = Report()
    for service in moves.map(\.service) where service.hasData {
      guard let newNode = service.arrivingNodes.sorted().min(by: { waveIndex(of: $0) < waveIndex(of: $1) })
      else { continue }
      // A node cannot roll back past its first release.
      let stayingNodes = isRollback && service.plannedNodes.count == 1 ? [] : service.plannedNodes
      let oldNodes = service.runningNodes.subtracting(stayingNodes.subtracting(service.leavingNodes))
      for oldNode in oldNodes.sorted()
      where oldNode != newNode && waveIndex(of: oldNode) >= waveIndex(of: newNode) {
        let units = service.sockets.sorted() + service.units.sorted()
        let stopCommand = "systemctl stop " + units.map(shellWord).joined(separator: " ")
        report.add(
          Diagnostic(
            MoveRules.twoCopies,
            "\(service.name) has data, and would start on \(newNode) while it runs on \(oldNode)",
            at: nil,
            help:
              "stop it first with `\(suggestions.command(running: stopCommand, on: oldNode.description))`",
            severity: isRollback ? .warning : .error,
            node: newNode.description))
      }
    }
    return report
  }

  /// Describes how a service stops on all its serving nodes before it is ready on another. Returns `nil` if
  /// it does not.
  private func describeDowntime(of service: ServicePlacement) -> String? {
    let oldNodes = service.leavingNodes.intersection(service.servingNodes).sorted()
    guard let lastStop = oldNodes.map(waveIndex).max(), !service.nodesAfter.isEmpty || !isRollback,
      service.servingNodes.isDisjoint(with: service.nodesAfter),
      service.arrivingNodes.allSatisfy({ waveIndex(of: $0) >= lastStop })
    else { return nil }
    let prefix = "\(service.name) stops on \(oldNodes.abridged)"
    guard !service.arrivingNodes.isEmpty else {
      return "\(prefix), and no other node is known to serve it"
        + (isRollback ? "" : "; deploy \(service.plannedNodes.sorted().abridged) too")
    }
    return "\(prefix) before it is ready on \(service.arrivingNodes.sorted().abridged), "
      + (service.hasData ? "as it has data" : "as no order suits all services; run it on both nodes first")
  }

  /// Describes the first node that calls the service on a new node before it runs there. Returns `nil` if
  /// there is none.
  private func describeEarlyCall(in move: ServiceMove) -> String? {
    let service = move.service
    let undeployedNodes = isRollback ? [] : service.plannedNodes.subtracting(service.nodesAfter)
    let newNodes = service.arrivingNodes.union(undeployedNodes).sorted()
    let switchingCallers = move.callers.flatMap { $0.affectedNodes.intersection($0.servingNodes) }.sorted()
    for caller in switchingCallers {
      let lateNode = newNodes.first { $0 != caller && waveIndex(of: $0) >= waveIndex(of: caller) }
      guard let lateNode else { continue }
      return "\(caller) calls \(service.name) on \(lateNode) before it runs there"
        + (undeployedNodes.contains(lateNode) ? "; deploy \(lateNode) too" : "")
    }
    return nil
  }

  /// Describes the first node on which the service stops while others still call it there. Returns `nil` if
  /// there is none.
  private func describeLateCall(in move: ServiceMove) -> String? {
    let service = move.service
    guard !service.nodesAfter.isEmpty else { return nil }
    for oldNode in service.leavingNodes.intersection(service.servingNodes).sorted() {
      let lateCallers = move.callingNodes.sorted().filter { isOutdated($0, whenChanging: oldNode) }
      if !lateCallers.isEmpty {
        return "\(service.name) stops on \(oldNode) while it is still called from \(lateCallers.abridged)"
      }
    }
    return nil
  }

  /// Returns whether a caller may still run its release from before the move when the service's old node
  /// changes.
  ///
  /// The waves decide this for a selected caller, and the sequences of the active releases for any other.
  private func isOutdated(_ caller: Name, whenChanging oldNode: Name) -> Bool {
    if plan.options.nodes.contains(caller) {
      guard caller != oldNode, let callerIndex = waveIndices[caller] else { return false }
      return callerIndex >= waveIndex(of: oldNode)
    }
    let snapshot = plan.moves.snapshot
    guard let callerSequence = snapshot[caller]?.status?.release?.sequence,
      let oldSequence = snapshot[oldNode]?.status?.release?.sequence
    else { return true }
    return isRollback ? callerSequence >= oldSequence : callerSequence <= oldSequence
  }

  /// Returns the index of the wave in which a node changes, or `Int.max` if it has no step.
  private func waveIndex(of node: Name) -> Int { waveIndices[node] ?? .max }
}
