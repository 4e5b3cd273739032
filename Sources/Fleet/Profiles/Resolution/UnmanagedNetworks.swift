internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Checks networks with `managed: false`, and lets services listen there.
enum UnmanagedNetworks {
  static let rule: Rule = Rule(
    "FL130", "unmanaged-network",
    finds: """
      A network with `managed: false` that lacks a `cidr`, has settings for interfaces, or gives a node its address \
      by `dhcp` or `slaac`.
      """,
    why: """
      imagegen configures nothing in such a network. It needs the block and each node's address to write the \
      firewall, and to keep services from listening on all addresses.
      """,
    example: "networks: {mesh: {managed: false, mtu: 1420}}",
    instead: "networks: {mesh: {managed: false, cidr: 10.21.0.0/24}}")

  private static let allowedKeys: Set<String> = [
    NetworkKeys.cidr.name, NetworkKeys.managed.name, NetworkKeys.names.name,
  ]

  static func report(onNetwork name: Name, declaredAs node: YAMLNode) -> Report {
    var report = Report()
    if !node.contains(NetworkKeys.cidr) {
      report.add(
        Diagnostic(
          rule, "network \(name) has `managed: false`, but no cidr",
          at: node[written: NetworkKeys.managed]?.span,
          help: "add the block of its addresses, such as `cidr: 100.64.0.0/10` for Tailscale"))
    }
    for entry in node.entries where !allowedKeys.contains(entry.key) {
      report.add(
        Diagnostic(
          rule, "\(entry.key) has no effect in network \(name), which has `managed: false`",
          at: entry.keySpan,
          help: "remove it, and set it in what configures that network"))
    }
    return report
  }

  /// Returns the error for `dhcp` or `slaac` in such a network.
  static func error(for method: Sourced<AddressMethod>, of node: Name, in network: Name) -> Diagnostic {
    Diagnostic(
      rule, "\(node) needs a fixed address in network \(network), which has `managed: false`",
      at: method.span,
      help: "replace `\(method.value.rawValue)` with the address that \(node) has there",
      node: node.description)
  }

  /// Lets programs bind the node's unmanaged addresses before these exist, so that no service depends on when a tunnel
  /// comes up. A setting of the profile wins.
  static func allowEarlyBinding(on node: inout Node) {
    for address in node.unmanagedAddresses.map(\.address) {
      let key = "net.ipv\(address.value.width == 32 ? 4 : 6).ip_nonlocal_bind"
      guard !node.sysctl.contains(where: { $0.key == key }) else { continue }
      node.sysctl.append((key, Sourced("1", address.origin)))
      node.sysctl.sort { $0.key < $1.key }
    }
  }
}
