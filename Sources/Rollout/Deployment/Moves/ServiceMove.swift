internal import FleetModel
internal import RolloutPlanning

/// A service that gains or loses nodes, and the nodes that have to follow it.
struct ServiceMove: Sendable {
  let service: ServicePlacement
  /// The services that send it requests.
  let callers: [ServicePlacement]
  /// The services that it sends requests to.
  let providers: [ServicePlacement]
  /// Those of them that list its nodes, as a database lists its clients.
  let gatekeepers: [ServicePlacement]

  init(_ service: ServicePlacement, among all: [ServicePlacement]) {
    let others: [ServicePlacement] = all.filter { $0.name != service.name }
    let uses = { (one: ServicePlacement, other: ServicePlacement) -> Bool in
      one.references.contains(other.name) || one.requirements.contains(other.name)
    }
    // Of two services that name each other, the one in front has the clients.
    let isBehind = { (other: ServicePlacement) -> Bool in
      service.requirements.contains(other.name)
        || uses(service, other) && !other.requirements.contains(service.name)
          && !(other.hasClients && uses(other, service))
    }
    self.service = service
    callers = others.filter { uses($0, service) && !isBehind($0) }
    providers = others.filter(isBehind)
    gatekeepers = providers.filter { uses($0, service) }
  }

  /// The nodes that call it before the rollout.
  var callingNodes: Set<Name> { Set(callers.flatMap(\.nodesBefore)) }

  /// Two copies of its data must not take writes at the same time.
  var dataPrecedences: [Precedence] {
    service.hasData
      ? [Precedence(service.leavingNodes.intersection(service.runningNodes), before: service.arrivingNodes)]
      : []
  }

  /// Without these, it cannot become ready on a new node.
  var startPrecedences: [Precedence] {
    [Precedence(Set(gatekeepers.flatMap(\.affectedNodes)), before: service.arrivingNodes)]
  }

  var requestPrecedences: [Precedence] {
    let start: Precedence = Precedence(service.arrivingNodes, before: Set(callers.flatMap(\.nodesAfter)))
    // A node that goes back would start its stopped copy of the data again.
    return service.hasData && !service.arrivingNodes.isEmpty
      ? [start, Precedence(service.leavingNodes, before: service.arrivingNodes)]
      : [
        Precedence(service.arrivingNodes, before: service.leavingNodes), start,
        Precedence(callingNodes, before: service.leavingNodes),
      ]
  }

  /// The firewall of a provider may have to admit a new node.
  var providerPrecedences: [Precedence] {
    [Precedence(Set(providers.flatMap(\.nodesAfter)), before: service.arrivingNodes)]
  }
}
