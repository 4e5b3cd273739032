internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Connections to a port that admits only certain addresses. The network of a connection decides which of this node's
/// addresses the peer's firewall sees.
extension Evaluation {
  /// Returns the network in which this node must connect to a peer's port, or `nil` if any common network will do.
  func requiredNetwork(for port: Port, on peer: NodeEntry) -> Sourced<Name>? {
    if let network = port.network { return network }
    return admittedNetworks(for: port, on: peer)?.first.map { Sourced($0, port.sources[0].origin) }
  }

  /// Returns the peer's networks in which a port admits this node, in the order that references prefer.
  ///
  /// The result is `nil` if the addresses in the port's `from` do not decide that.
  func admittedNetworks(for port: Port, on peer: NodeEntry) -> [Name]? {
    guard peer.hasFirewall, !port.sources.isEmpty,
      !port.scopes.contains(where: { [.peers, .clients].contains($0.value) })
    else { return nil }
    let candidates = port.network.map { [$0.value] } ?? (entry.addresses + peer.addresses).map(\.network)
    return candidates.filter { name in
      commonNetwork(with: peer, wanted: name).flatMap { sourceAddress(towards: $0.network) }
        .map(port.hasSource(containing:)) ?? false
    }
  }

  /// Returns whether a port that admits only certain addresses may admit this node, and reports an error if not.
  ///
  /// - Parameter wanted: The network of the connection, or `nil` for the first common one.
  mutating func isAmongSources(
    _ port: Port, of service: Name, on peer: NodeEntry, over wanted: Name?, at node: YAMLNode
  ) -> Bool {
    // The profile does not say which address the peer sees behind NAT or with DHCP.
    guard entry.automatic.isEmpty, let admitted = admittedNetworks(for: port, on: peer),
      let network = commonNetwork(with: peer, wanted: wanted)?.network.name.value, !admitted.contains(network)
    else { return true }
    let alternative = admitted.first.map { "write `over: \($0)`, or " } ?? ""
    reportUnreachable(
      "the firewall closes port \(port.name.value) of \(service) to \(entry.name.value) in network \(network)",
      at: node.span,
      help: alternative + "add `peers` or the address of \(entry.name.value) there to the port's `from`")
    return false
  }

  /// Returns the address from which this node connects to the hosts of a network, if the profile has it.
  private func sourceAddress(towards network: Network) -> IPAddress? {
    if let address = entry.address(in: network.name.value) { return address.value }
    guard let block = network.block?.value else { return nil }
    return entry.addresses.first { context.fleet.networks[$0.network]?.routed.contains(block) == true }?
      .address.value
  }
}
