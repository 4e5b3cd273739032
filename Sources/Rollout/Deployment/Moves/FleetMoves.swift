internal import Bundles
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// The services that move between nodes in a rollout, the new addresses, and the order of nodes that both
/// require.
struct FleetMoves: Sendable {
  /// An entry for each service that is not a cluster, whether or not it moves.
  private(set) var services: [ServiceMove] = []
  private(set) var newAddresses: [NewAddress] = []
  /// The value of `NodeChange.addresses` for the history of each node that gets a release.
  private(set) var addressRecords: [Name: [String: [String]]] = [:]
  /// The nodes' state, including the unselected nodes that a move or a new address concerns.
  private(set) var snapshot: FleetSnapshot = .init()
  /// The constraints on the order of the nodes, with the most important first.
  private(set) var precedences: [Precedence] = []

  /// Creates a value in which nothing moves.
  init() {}

  /// Finds the services that these steps move between nodes, and the IP addresses that they introduce.
  init(_ nodes: [FleetNode], snapshot: FleetSnapshot, steps: [Name: DeploymentStep], isRollback: Bool) {
    let placements = ServicePlacement.all(on: nodes, snapshot: snapshot, steps: steps)
    let addressBook = AddressBook(nodes)
    self.snapshot = snapshot
    services = placements.filter { !$0.isCluster }.map { ServiceMove($0, among: placements) }
    addressRecords = steps.filter { $0.value.action == .install }.mapValues {
      addressBook.addressesKnown(to: $0.node)
    }
    newAddresses = NewAddress.all(in: steps, records: addressRecords, of: nodes)
    precedences = rankedPrecedences(among: nodes, placements: placements, isRollback: isRollback)
  }

  /// Returns the constraints on the order of the nodes, with the most important first. There are none unless
  /// a service moves or an address is replaced.
  private func rankedPrecedences(among nodes: [FleetNode], placements: [ServicePlacement], isRollback: Bool)
    -> [Precedence]
  {
    let moves = services.filter { $0.service.nodesBefore != $0.service.nodesAfter }
    let addressPrecedences = newAddresses.filter(\.replacesAnother).map { address in
      Precedence([address.owner.name], before: Set(address.peerSteps.map(\.node.name)))
    }
    guard !moves.isEmpty || !addressPrecedences.isEmpty else { return [] }

    /// Returns constraints that put the providers of each service before the nodes that require it, or after
    /// them in a rollback.
    func requirementPrecedences(providers: (ServicePlacement) -> Set<Name>) -> [Precedence] {
      placements.map { service in
        let dependents = Set(nodes.filter { $0.remoteDependencies.contains(service.name) }.map(\.name))
        return isRollback
          ? Precedence(dependents, before: providers(service))
          : Precedence(providers(service), before: dependents)
      }
    }

    var ranked = moves.flatMap(\.dataPrecedences)
    if !isRollback { ranked += requirementPrecedences(providers: \.affectedNodes) }
    ranked += moves.flatMap(\.startPrecedences)
    ranked += moves.flatMap(\.requestPrecedences)
    ranked += addressPrecedences
    // A move outranks `requires` where the required service keeps running unchanged.
    ranked += requirementPrecedences(providers: \.plannedNodes)
    ranked += moves.flatMap(\.providerPrecedences)
    return ranked
  }

  /// Returns the units that must go first on a node that has both a moving service and one of its callers.
  ///
  /// Units follow the same order as nodes. The `starting` units of arriving services precede their callers,
  /// and the `reloading` units of callers precede the stop of a leaving service.
  func unitOrder(on node: Name) -> (starting: [String], reloading: [String]) {
    let calledMoves = services.filter { $0.callingNodes.contains(node) && !$0.service.hasData }
    let awaitsArrival = calledMoves.contains { move in
      move.service.arrivingNodes.contains(node) && !move.service.servingNodes.isEmpty
    }
    let arrivingServices =
      awaitsArrival ? services.map(\.service).filter { $0.arrivingNodes.contains(node) } : []
    let callers = calledMoves.filter { $0.service.leavingNodes.contains(node) }.flatMap(\.callers)
    return (
      starting: arrivingServices.flatMap { $0.units.union($0.sockets) }.sorted(),
      reloading: Set(callers.flatMap(\.units)).sorted()
    )
  }

  /// Returns whether the node owns a new IP address, or may run, call or have data of a service that changes nodes.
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
