internal import Diagnostics
internal import FleetModel

/// Finds addresses in a port's `from` that can never connect to it.
enum PortSourceCheck {
  static let rule: Rule = Rule(
    "FL132", "source-of-other-family",
    finds: "An IPv6 source in the `from` of a port that is bound to an IPv4 network, or the reverse.",
    why: "No connection could come from that source.",
    example: "ports: {sql: {tcp: 5432, network: lan, from: [\"2001:db8::7\"]}}  # lan has IPv4",
    instead: "ports: {sql: {tcp: 5432, from: [\"2001:db8::7\"]}}")

  static let outsideTunnelRule: Rule = .init(
    "FL133", "source-outside-unmanaged-network", .warning,
    finds:
      "A source in the `from` of a port that is bound to an unmanaged network which does not contain it.",
    why: "The port answers only through the tunnel, so that source is locked out.",
    example: "ports: {sql: {tcp: 5432, network: mesh, from: [peers, 198.51.100.7]}}",
    instead: "ports: {sql: {tcp: 5432, from: [10.21.0.0/24, 198.51.100.7]}}  # mesh is 10.21.0.0/24",
    ignoreWhen: "The VPN routes that source's packets through the tunnel.")

  static func report(on node: Node) -> Report {
    var report = Report()
    for port in node.services.flatMap(\.ports) where !port.sources.isEmpty {
      guard let network = port.network?.value else { continue }
      let automatic = node.links.flatMap(\.automatic).filter { $0.network.name.value == network }
      let widths =
        node.allAddresses.filter { $0.network.name.value == network }.map(\.address.value.width)
        + automatic.map { $0.method.value.width(in: $0.network) }
      for source in port.sources where !widths.contains(source.value.base.width) {
        let family = source.value.base.width == 32 ? "IPv4" : "IPv6"
        report.add(
          Diagnostic(
            rule,
            "\(source.value.shortDescription) cannot reach port \(port.name.value), as \(node.name.value) has no \(family) address in network \(network)",
            at: source.span, help: "remove this source, or the port's `network`",
            node: node.name.value.description))
      }
      for finding in sourcesOutsideTunnel(of: port, on: node) { report.add(finding) }
    }
    return report
  }

  private static func sourcesOutsideTunnel(of port: Port, on node: Node) -> [Diagnostic] {
    guard
      let network = node.unmanagedAddresses.first(where: { $0.network.name.value == port.network?.value })?
        .network,
      let block = network.block?.value
    else { return [] }
    return port.sources.filter { source in
      source.value.base.width == block.base.width && !block.covers(source.value)
        && !source.value.covers(block)
    }.map { source in
      Diagnostic(
        outsideTunnelRule,
        "\(source.value.shortDescription) is outside network \(network.name.value), the only way to port \(port.name.value)",
        at: source.span,
        help:
          "to admit it on the node's own cards too, remove the port's `network`, and write \(block) in `from` for the hosts of \(network.name.value)",
        node: node.name.value.description)
    }
  }
}
