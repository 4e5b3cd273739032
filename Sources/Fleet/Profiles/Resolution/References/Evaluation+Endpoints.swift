internal import Diagnostics
internal import FleetModel

extension Evaluation {
  /// Returns the ports of a peer's service to which this node can connect, sorted by name.
  func reachableEndpoints(of service: Name, on peer: NodeEntry) -> [Membership.Endpoint] {
    let ports = (context.ports[service] ?? [:]).merging(peer.portOverrides[service] ?? [:]) { _, own in own }
    return ports.sorted { $0.key < $1.key }.compactMap {
      endpoint(for: asSeenFromThisNode($0.value), on: peer)
    }
  }

  /// Returns the way to a peer's port, or `nil` if the port is closed to this node or its address is unknown.
  private func endpoint(for port: Port, on peer: NodeEntry) -> Membership.Endpoint? {
    guard !port.isLoopback, !port.isRange, isAdmittedByFirewall(of: peer, at: port) else { return nil }
    let nameRoute = commonNetwork(with: peer, wanted: peerNetworks[peer.name.value]?.value)
    guard let network = requiredNetwork(for: port, on: peer)?.value, network != nameRoute?.network.name.value
    else {
      return Membership.Endpoint(port: port)
    }
    return commonNetwork(with: peer, wanted: network)?.address.map {
      Membership.Endpoint(port: port, address: $0)
    }
  }

  /// Returns whether a peer's firewall lets this node connect to a port.
  private func isAdmittedByFirewall(of peer: NodeEntry, at port: Port) -> Bool {
    let scopes = port.scopes.map(\.value)
    guard peer.hasFirewall, !scopes.contains(.clients) else { return true }
    if let networks = admittedNetworks(for: port, on: peer) { return !networks.isEmpty }
    if entry.addresses.contains(where: { port.hasSource(containing: $0.address.value) }) { return true }
    guard scopes.contains(.peers) else { return false }
    return commonNetwork(with: peer, wanted: port.network?.value) != nil
  }
}
