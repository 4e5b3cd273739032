internal import Diagnostics
internal import FleetModel

/// Finds ports of well-known protocols whose broadcast or multicast requests the firewall drops.
enum BroadcastPortCheck {
  static let rule: Rule = .init(
    "FL135", "broadcasts-dropped", .warning,
    finds:
      "A UDP port of DHCP, NetBIOS, SSDP or mDNS whose `network` or `from` keeps out the protocol's requests.",
    why: """
      With `network`, the firewall admits only packets for the node's own address. A DHCP client also has no address \
      in the network yet, so it is not among the `peers`.
      """,
    example: "ports: {dhcp: {udp: 67, from: [peers]}}",
    instead: "ports: {dhcp: {udp: 67, from: [peers, 0.0.0.0]}}",
    ignoreWhen: """
      The program gets only requests for its own address, as from a DHCP relay, or reads raw sockets, as Kea and ISC \
      dhcpd do.
      """)

  private struct BroadcastProtocol {
    let name: String
    /// The source of the requests, if that is not the client's address in the network.
    var clientSource: AddressBlock?
  }

  private static let protocolsByPort: [Int: BroadcastProtocol] = [
    67: .init(name: "DHCP", clientSource: AddressBlock("0.0.0.0/32")), 137: .init(name: "NetBIOS"),
    547: .init(name: "DHCPv6", clientSource: AddressBlock("fe80::/10")), 1900: .init(name: "SSDP"),
    5353: .init(name: "mDNS"),
  ]

  static func report(on node: Node) -> Report {
    var report = Report()
    guard node.hasFirewall.value else { return report }
    for service in node.services {
      for port in service.ports where port.transport == .udp {
        if let finding = droppedRequests(to: port, on: node) { report.add(finding) }
      }
    }
    return report
  }

  private static func droppedRequests(to port: Port, on node: Node) -> Diagnostic? {
    guard let known = protocolsByPort[port.range.numbers.lowerBound], !node.isInUnmanagedNetwork(port),
      !port.admitsOnlyOwnNode
    else { return nil }
    let missingSource = known.clientSource.flatMap { port.hasSource(containing: $0.base) ? nil : $0 }
    guard port.network != nil || missingSource != nil && !port.isForClients else { return nil }

    // Without its `network`, the port must still admit only the hosts of that network.
    let block = node.allAddresses.first { $0.network.name.value == port.network?.value }?.network.block?.value
    let scopes = port.scopes.map { scope in
      [.peers, .clients].contains(scope.value) ? block.map(Port.Scope.source) ?? scope.value : scope.value
    }
    let sources = (scopes + [missingSource.map(Port.Scope.source)].compactMap(\.self)).map {
      $0.description.contains(":") ? "\"\($0)\"" : $0.description
    }
    return Diagnostic(
      rule,
      "the firewall drops the \(known.name) requests that clients send to all hosts on port \(port.range)",
      at: port.name.span,
      help: (port.network == nil ? "" : "remove the port's `network`, and ")
        + "write `from: [\(sources.joined(separator: ", "))]`",
      node: node.name.value.description)
  }
}
