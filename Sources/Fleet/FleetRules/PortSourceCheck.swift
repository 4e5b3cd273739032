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
    }
    return report
  }
}
