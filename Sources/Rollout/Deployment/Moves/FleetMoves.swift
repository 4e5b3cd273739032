internal import FleetAccess
internal import Bundles
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// The services that change their nodes in a rollout, the addresses that are new, and the order that these ask for.
struct FleetMoves: Sendable {
  private(set) var services: [ServiceMove] = []
  private(set) var addresses: [NewAddress] = []
  /// For the history of each node that gets a release: see `NodeChange.addresses`.
  private(set) var records: [Name: [String: [String]]] = [:]
  /// Also has the nodes that the command does not name, as far as they matter here.
  private(set) var snapshot: FleetSnapshot = FleetSnapshot()
  /// The most important first.
  private(set) var precedences: [Precedence] = []

  /// Nothing moves.
  init() {}

  init(_ nodes: [FleetNode], snapshot: FleetSnapshot, steps: [Name: DeploymentStep], isRollback: Bool) {
    let all: [Placement] = Placement.all(on: nodes, snapshot: snapshot, steps: steps)
    let book: AddressBook = AddressBook(nodes)
    self.snapshot = snapshot
    services = all.filter { !$0.isCluster }.map { ServiceMove($0, among: all) }
    records = steps.filter { $0.value.action == .install }.mapValues { book.record(of: $0.node) }
    addresses = NewAddress.all(in: steps, records: records, of: nodes)

    let moving: [ServiceMove] = services.filter { $0.service.before != $0.service.after }
    let renumbered: [Precedence] = addresses.filter(\.replacesAnother).map {
      Precedence([$0.owner.name], before: Set($0.peers.map(\.node.name)))
    }
    guard !moving.isEmpty || !renumbered.isEmpty else { return }
    let required = { (providing: (Placement) -> Set<Name>) -> [Precedence] in
      all.map { service in
        let needing: Set<Name> = Set(
          nodes.filter { $0.remoteDependencies.contains(service.name) }.map(\.name))
        return isRollback
          ? Precedence(needing, before: providing(service)) : Precedence(providing(service), before: needing)
      }
    }
    // `requires` gives way to a move where the required service goes on as it is.
    let ranks: [[Precedence]] = [
      moving.flatMap(\.forData), isRollback ? [] : required { $0.touched }, moving.flatMap(\.forStart),
      moving.flatMap(\.forRequests), renumbered, required { $0.planned }, moving.flatMap(\.forProviders),
    ]
    precedences = Array(ranks.joined())
  }

  /// Where a node has both a moving service and one that calls it, the same order holds for its units.
  func unitOrder(on node: Name) -> (starting: [String], reloading: [String]) {
    let called: [ServiceMove] = services.filter { $0.calling.contains(node) && !$0.service.hasData }
    let isAwaited: Bool = called.contains {
      $0.service.arriving.contains(node) && !$0.service.serving.isEmpty
    }
    let arriving: [Placement] = services.map(\.service).filter { isAwaited && $0.arriving.contains(node) }
    let callers: [Placement] = called.filter { $0.service.leaving.contains(node) }.flatMap(\.callers)
    return (arriving.flatMap { $0.units.union($0.sockets) }.sorted(), Set(callers.flatMap(\.units)).sorted())
  }

  /// Returns whether the node's state matters to a move or to a new address.
  func concerns(_ node: Name) -> Bool {
    addresses.contains { $0.owner.name == node }
      || services.contains { move in
        // Any node may have the other copy of the data.
        move.service.hasData && !move.service.arriving.isEmpty
          || !move.service.leaving.isEmpty && move.service.planned.union(move.calling).contains(node)
      }
  }
}
