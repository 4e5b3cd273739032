internal import Diagnostics
internal import FleetModel

/// `{each: SERVICE}` in the `from` of a port.
extension Evaluation {
  /// Returns one of the service's own ports, with the addresses of the nodes that it admits among its sources.
  mutating func addingAdmittedNodes(to port: Port) -> Port {
    var port = port
    var known = Set(port.sources.map(\.value))
    for service in port.admittedServices {
      for place in context.runners[service.value] ?? [] {
        let caller = context.fleet.roster[Int(place)]
        guard caller.name.value != entry.name.value else { continue }
        let blocks = sourceAddresses(of: caller, towards: port, at: service.span).map(
          AddressBlock.init(only:))
        port.scopes += blocks.filter { known.insert($0).inserted }.map {
          Sourced(.source($0), service.origin)
        }
      }
    }
    return port
  }

  /// Returns a port of another node, with each `{each: SERVICE}` replaced by what it means for this node.
  func asSeenFromThisNode(_ port: Port) -> Port {
    let services = port.admittedServices
    guard let first = services.first else { return port }
    var port = port
    if services.contains(where: { entry.services.contains($0.value) }) {
      // The other node admits every address from which this one can reach it.
      port.scopes = [Sourced(.peers, first.origin), Sourced(.clients, first.origin)]
    } else {
      port.scopes.removeAll { if case .nodes = $0.value { true } else { false } }
      port.scopes.append(Sourced(.local, .standard("port.from")))
    }
    return port
  }

  /// Returns the addresses from which another node connects to a port of this one, and reports that they are unknown.
  private mutating func sourceAddresses(of caller: NodeEntry, towards port: Port, at span: Span?)
    -> [IPAddress]
  {
    let networks = (entry.addresses.map(\.network) + entry.automatic.map(\.network)).filter {
      port.network == nil || $0 == port.network?.value
    }
    let routed = networks.flatMap { context.fleet.networks[$0]?.routed ?? [] }
    let isNear = { [context] (network: Name) in
      networks.contains(network)
        || context.fleet.networks[network]?.block.map { routed.contains($0.value) } == true
    }
    let near = caller.addresses.filter { isNear($0.network) }.map(\.address.value)
    let changing = caller.automatic.first { isNear($0.network) }?.network
    let overInternet = caller.addresses.map(\.address.value).filter { !$0.isPrivate }
    let addresses = near.isEmpty ? overInternet : near
    guard entry.hasFirewall, changing != nil || addresses.isEmpty,
      !context.incomplete.contains(caller.name.value)
    else { return addresses }

    let name = caller.name.value
    let cause =
      changing.map { "it has no fixed address in network \($0)" }
      ?? "it has neither an address in a common network nor a public one"
    add(
      Diagnostic(
        MeaningRules.unresolvablePeer, "port \(port.name.value) cannot admit \(name), because \(cause)",
        at: span,
        help:
          "give \(name) that address in `addresses`, or replace this entry with the address or prefix that it "
          + "connects from",
        node: entry.name.value.description))
    return addresses
  }
}
