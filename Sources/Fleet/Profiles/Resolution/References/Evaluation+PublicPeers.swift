internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// References to a node with a public address, from one that has no network in common with it, as behind NAT.
extension Evaluation {
  /// Returns the network in which this node reaches a peer over the internet, and the peer's address there.
  func publicNetwork(of peer: NodeEntry, wanted: Name?) -> (network: Network, address: IPAddress?)? {
    publicAddresses(of: peer, wanted: wanted).first { hasDefaultRoute(width: $0.address.value.width) }
      .map { ($0.network, $0.address.value) }
  }

  /// Returns whether a peer's firewall may admit this node from the internet, and reports an error if not.
  mutating func isOpenToInternet(_ port: Port, of service: Name, on peer: NodeEntry, at node: YAMLNode)
    -> Bool
  {
    if !peer.hasFirewall || port.isForClients || port.sources.contains(where: { !$0.value.base.isPrivate }) {
      return true
    }
    reportUnreachable(
      "the firewall closes port \(port.name.value) of \(service) to \(entry.name.value), which reaches \(peer.name.value) over the internet",
      at: node.span,
      help:
        "add the public address from which \(entry.name.value) connects to the port's `from`, or add `clients`"
    )
    return false
  }

  /// Returns the help for a peer that this node cannot reach.
  func helpForReaching(_ peer: NodeEntry, wanted: Name?) -> String {
    let common = "give the nodes addresses in a common network"
    if let address = publicAddresses(of: peer, wanted: wanted).first?.address.value {
      let family = address.width == 32 ? "IPv4" : "IPv6"
      return
        "\(common), or give a network of \(entry.name.value) an \(family) `gateway` that leads to \(address)"
    }
    let isolated = peer.addresses.first { item in
      (wanted == nil || item.network == wanted) && !item.address.value.isPrivate
        && context.fleet.networks[item.network]?.isManaged == true
    }
    if let isolated {
      return "\(common), or give network \(isolated.network) a `gateway` if it is connected to the internet"
    }
    let canShareSite = { (addresses: [NodeEntry.Address]) in
      addresses.compactMap { context.fleet.networks[$0.network] }.contains { $0.isManaged && $0.block != nil }
    }
    guard canShareSite(entry.addresses),
      canShareSite(peer.addresses.filter { wanted == nil || $0.network == wanted })
    else { return "\(common), such as a VPN with `managed: false`" }
    return "\(common), or their networks the same `site`"
  }

  private func publicAddresses(of peer: NodeEntry, wanted: Name?) -> [LinkAddress] {
    peer.addresses.compactMap { item in
      guard wanted == nil || item.network == wanted, let network = context.fleet.networks[item.network],
        network.isManaged,
        network.block == nil || network.defaultRouter != nil && !item.address.value.isPrivate
      else { return nil }
      return LinkAddress(network: network, address: item.address)
    }
  }

  /// Returns whether this node may have a default route for addresses with this number of bits.
  private func hasDefaultRoute(width: Int) -> Bool {
    let hasGateway = entry.addresses.contains { item in
      guard item.address.value.width == width, let network = context.fleet.networks[item.network] else {
        return false
      }
      return network.defaultRouter != nil || network.block == nil
    }
    return hasGateway
      || entry.automatic.contains { $0.method.value.width(in: context.fleet.networks[$0.network]) == width }
  }
}
