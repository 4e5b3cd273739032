internal import FleetAccess
internal import Bundles
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// The services that change their nodes in a rollout, the addresses that are new, and the order that these ask for.
struct FleetMoves: Sendable {
  private(set) var services: [ServiceMove] = []
  private(set) var newAddresses: [NewAddress] = []
  /// For the history of each node that gets a release: see `NodeChange.addresses`.
  private(set) var addressRecords: [Name: [String: [String]]] = [:]
  /// Also has the nodes that the command does not name, as far as they matter here.
  private(set) var snapshot: FleetSnapshot = FleetSnapshot()
  /// The most important first.
  private(set) var precedences: [Precedence] = []

  /// Nothing moves.
  init() {}

  init(_ nodes: [FleetNode], snapshot: FleetSnapshot, steps: [Name: DeploymentStep], isRollback: Bool) {
    let all: [ServicePlacement] = ServicePlacement.all(on: nodes, snapshot: snapshot, steps: steps)
    let book: AddressBook = AddressBook(nodes)
    self.snapshot = snapshot
    services = all.filter { !$0.isCluster }.map { ServiceMove($0, among: all) }
    addressRecords = steps.filter { $0.value.action == .install }.mapValues {
      book.addressesKnown(to: $0.node)
    }
    newAddresses = NewAddress.all(in: steps, records: addressRecords, of: nodes)

    let moving: [ServiceMove] = services.filter { $0.service.nodesBefore != $0.service.nodesAfter }
    let renumbered: [Precedence] = newAddresses.filter(\.replacesAnother).map {
      Precedence([$0.owner.name], before: Set($0.peers.map(\.node.name)))
    }
    guard !moving.isEmpty || !renumbered.isEmpty else { return }
    let required = { (providing: (ServicePlacement) -> Set<Name>) -> [Precedence] in
      all.map { service in
        let needing: Set<Name> = Set(
          nodes.filter { $0.remoteDependencies.contains(service.name) }.map(\.name))
        return isRollback
          ? Precedence(needing, before: providing(service)) : Precedence(providing(service), before: needing)
      }
    }
    // `requires` gives way to a move where the required service goes on as it is.
    let ranks: [[Precedence]] = [
      moving.flatMap(\.dataPrecedences), isRollback ? [] : required { $0.affectedNodes },
      moving.flatMap(\.startPrecedences),
      moving.flatMap(\.requestPrecedences), renumbered, required { $0.plannedNodes },
      moving.flatMap(\.providerPrecedences),
    ]
    precedences = Array(ranks.joined())
  }

  /// Where a node has both a moving service and one that calls it, the same order holds for its units.
  func unitOrder(on node: Name) -> (starting: [String], reloading: [String]) {
    let called: [ServiceMove] = services.filter { $0.callingNodes.contains(node) && !$0.service.hasData }
    let isAwaited: Bool = called.contains {
      $0.service.arrivingNodes.contains(node) && !$0.service.servingNodes.isEmpty
    }
    let arriving: [ServicePlacement] = services.map(\.service).filter {
      isAwaited && $0.arrivingNodes.contains(node)
    }
    let callers: [ServicePlacement] = called.filter { $0.service.leavingNodes.contains(node) }.flatMap(
      \.callers)
    return (arriving.flatMap { $0.units.union($0.sockets) }.sorted(), Set(callers.flatMap(\.units)).sorted())
  }

  /// Returns whether the node's state matters to a move or to a new address.
  func concerns(_ node: Name) -> Bool {
    newAddresses.contains { $0.owner.name == node }
      || services.contains { move in
        // Any node may have the other copy of the data.
        move.service.hasData && !move.service.arrivingNodes.isEmpty
          || !move.service.leavingNodes.isEmpty
            && move.service.plannedNodes.union(move.callingNodes).contains(node)
      }
  }
}
