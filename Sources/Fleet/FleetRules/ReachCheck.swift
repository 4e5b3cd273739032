internal import Diagnostics
internal import FleetModel

/// Checks that a node whose network the profile configures reaches others with it.
enum ReachCheck {
  static func report(on node: Node) -> Report {
    guard node.target.isNixOS || node.hasNetworkFiles.value else { return Report() }
    var report = isolation(of: node)
    report.merge(nameServers(of: node))
    let sysctl = node.sysctl.first { $0.key == "net.ipv6.conf.all.disable_ipv6" && $0.value.value == "1" }
    if let argument = node.kernelArguments.first(where: { $0.value == "ipv6.disable=1" }) ?? sysctl?.value,
      let span = node.links.lazy.compactMap(\.placeOfIPv6).first
    {
      report.add(
        Diagnostic(
          FleetRules.noRoute, "\(node.name.value) has an IPv6 address, but its kernel starts without IPv6",
          at: argument.span, related: [Label("the address", at: span)], help: "remove one of the two",
          severity: .error, node: node.name.value.description))
    }
    return report
  }

  /// Addresses that all lead nowhere. A node without any is reported with its links.
  private static func isolation(of node: Node) -> Report {
    var first: (message: String, span: Span?, help: String)?
    for link in node.links where !link.networks.isEmpty {
      if case .bridge(let members) = link.kind, members.isEmpty {
        first = first ?? ("bridge \(link.name.value) has no member", link.name.span, "add a link to `bridge`")
      } else if link.automatic.isEmpty, link.addresses.allSatisfy(isAlone), let one = link.addresses.first {
        let cause = "network \(one.network.name.value) has neither neighbours nor a gateway"
        first = first ?? (cause, one.address.span, "set the network's `gateway`, or a larger `cidr`")
      } else {
        return Report()
      }
    }
    guard let first else { return Report() }
    return Report(
      Diagnostic(
        FleetRules.noRoute, "\(node.name.value) reaches no other host: \(first.message)", at: first.span,
        help: first.help, severity: node.ownModules.isEmpty ? .error : .warning,
        node: node.name.value.description))
  }

  private static func isAlone(_ one: LinkAddress) -> Bool {
    one.prefix == one.address.value.width && one.network.gateway == nil && one.network.routes.isEmpty
  }

  /// One server that answers is enough. DHCP servers and routers may hand out more, and routes too.
  private static func nameServers(of node: Node) -> Report {
    guard node.links.allSatisfy(\.automatic.isEmpty) else { return Report() }
    let addresses = node.links.flatMap(\.addresses)
    let servers = addresses.flatMap(\.network.dns)
    guard let first = servers.first,
      !servers.contains(where: { server in addresses.contains { leads($0, to: server.value) } })
    else { return Report() }
    return Report(
      Diagnostic(
        FleetRules.noRoute, "no route leads to DNS server \(first.value)", at: first.span,
        help: "use a server that the node reaches, or add an IPv\(first.value.width == 32 ? 4 : 6) gateway",
        node: node.name.value.description))
  }

  private static let loopback = ["127.0.0.0/8", "::1/128"].compactMap { AddressBlock($0) }

  private static func leads(_ one: LinkAddress, to host: IPAddress) -> Bool {
    if host.isLinkLocal || loopback.contains(where: { $0.contains(host) }) { return true }
    guard one.address.value.width == host.width else { return false }
    return one.network.gateway != nil
      || one.address.value.masked(to: one.prefix) == host.masked(to: one.prefix)
      || one.network.routes.contains { $0.destination.value.contains(host) }
  }
}

extension Link {
  /// Where the profile gives the link an IPv6 address, fixed or not.
  var placeOfIPv6: Span? {
    addresses.first { $0.address.value.width == 128 }?.address.span
      ?? automatic.first { $0.method.value.width(in: $0.network) == 128 }?.method.span
  }
}
