internal import FleetModel
internal import RolloutPlanning

/// A service that gains or loses nodes, and the nodes that have to follow it.
struct ServiceMove: Sendable {
  let service: Placement
  /// The services that send it requests.
  let callers: [Placement]
  /// The services that it sends requests to.
  let providers: [Placement]
  /// Those of them that list its nodes, as a database lists its clients.
  let gatekeepers: [Placement]

  init(_ service: Placement, among all: [Placement]) {
    let others: [Placement] = all.filter { $0.name != service.name }
    let uses = { (one: Placement, other: Placement) -> Bool in
      one.references.contains(other.name) || one.requirements.contains(other.name)
    }
    // Of two services that name each other, the one in front has the clients.
    let isBehind = { (other: Placement) -> Bool in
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
  var calling: Set<Name> { Set(callers.flatMap(\.before)) }

  /// Two copies of its data must not take writes at the same time.
  var forData: [Precedence] {
    service.hasData
      ? [Precedence(service.leaving.intersection(service.running), before: service.arriving)] : []
  }

  /// Without these, it cannot become ready on a new node.
  var forStart: [Precedence] { [Precedence(Set(gatekeepers.flatMap(\.touched)), before: service.arriving)] }

  var forRequests: [Precedence] {
    let start: Precedence = Precedence(service.arriving, before: Set(callers.flatMap(\.after)))
    // A node that goes back would start its stopped copy of the data again.
    return service.hasData && !service.arriving.isEmpty
      ? [start, Precedence(service.leaving, before: service.arriving)]
      : [
        Precedence(service.arriving, before: service.leaving), start,
        Precedence(calling, before: service.leaving),
      ]
  }

  /// The firewall of a provider may have to admit a new node.
  var forProviders: [Precedence] { [Precedence(Set(providers.flatMap(\.after)), before: service.arriving)] }
}
