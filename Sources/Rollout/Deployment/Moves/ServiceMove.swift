internal import FleetModel
internal import RolloutPlanning

/// A service that may gain or lose nodes, with the related services that constrain the order of the rollout.
struct ServiceMove: Sendable {
  let service: ServicePlacement
  /// The services that send requests to this one.
  let callers: [ServicePlacement]
  /// The services that this one sends requests to.
  private let providers: [ServicePlacement]
  /// The providers that list this service's nodes, as a database lists its clients.
  private let providersWithAllowlist: [ServicePlacement]

  /// Finds the callers and the providers of a service among all services of the fleet.
  init(_ service: ServicePlacement, among placements: [ServicePlacement]) {
    let others = placements.filter { $0.name != service.name }
    self.service = service
    callers = others.filter { $0.uses(service) && !service.calls($0) }
    providers = others.filter(service.calls)
    providersWithAllowlist = providers.filter { $0.uses(service) }
  }

  /// The nodes that call the service before the rollout.
  var callingNodes: Set<Name> { Set(callers.flatMap(\.nodesBefore)) }

  /// The constraints that stop a service with data before it starts elsewhere, so that two copies never take
  /// writes at once.
  var dataPrecedences: [Precedence] {
    guard service.hasData else { return [] }
    return [
      Precedence(service.leavingNodes.intersection(service.runningNodes), before: service.arrivingNodes)
    ]
  }

  /// The constraints that update the providers' allowlists first. Otherwise the service cannot become ready
  /// on a new node.
  var startPrecedences: [Precedence] {
    [Precedence(Set(providersWithAllowlist.flatMap(\.affectedNodes)), before: service.arrivingNodes)]
  }

  /// The constraints that keep requests answered: the new nodes change first, then the callers, and then the
  /// old nodes. A service with data leaves its old nodes first.
  var requestPrecedences: [Precedence] {
    let startBeforeCallers = Precedence(service.arrivingNodes, before: Set(callers.flatMap(\.nodesAfter)))
    if service.hasData, !service.arrivingNodes.isEmpty {
      // An old node that rolls back would start its stopped copy of the data again.
      return [startBeforeCallers, Precedence(service.leavingNodes, before: service.arrivingNodes)]
    }
    return [
      Precedence(service.arrivingNodes, before: service.leavingNodes),
      startBeforeCallers,
      Precedence(callingNodes, before: service.leavingNodes),
    ]
  }

  /// The constraints that update all providers before the new nodes, which their firewalls may have to admit.
  var providerPrecedences: [Precedence] {
    [Precedence(Set(providers.flatMap(\.nodesAfter)), before: service.arrivingNodes)]
  }
}
