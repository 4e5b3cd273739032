internal import Diagnostics
internal import FleetModel

/// Checks networks, and the addresses that nodes have in them.
enum AddressCheck {
  static func report(on fleet: Fleet) -> Report {
    var report = Report()
    for network in fleet.networks.values.sorted(by: { $0.name.value < $1.name.value }) {
      report.merge(check(network))
    }
    for entry in fleet.roster {
      for address in entry.addresses {
        guard let network = fleet.networks[address.network] else { continue }
        report.merge(check(address, in: network, of: entry.name.value))
      }
      for address in entry.automatic {
        guard let network = fleet.networks[address.network] else { continue }
        report.merge(check(address.method, in: network, of: entry.name.value))
      }
      report.merge(networks(of: entry, fleet))
    }
    return report
  }

  // MARK: Networks

  private static func check(_ network: Network) -> Report {
    var report = Report()
    if let mtu = network.mtu, mtu.value < 1280, network.block?.value.base.width == 128 {
      report.add(
        Diagnostic(
          FleetRules.unusableMTU, "IPv6 needs an MTU of at least 1280", at: mtu.span,
          related: label("the network", network.block?.span), help: "set mtu to 1280 or more"))
    }
    for server in network.dns {
      guard let kind = kind(of: server.value), !kind.hasSuffix("loopback"), kind != "link-local" else {
        continue
      }
      report.add(
        Diagnostic(
          FleetRules.addressReserved, "DNS server \(server.value) is \(kind)", at: server.span,
          help: "use the server's own address"))
    }
    if let block = network.block, let example = reserved.first(where: { overlap($0.block, block.value) }),
      example.kind != "link-local"
    {
      report.add(
        Diagnostic(
          FleetRules.addressReserved, "network \(block.value) contains addresses that are \(example.kind)",
          at: block.span,
          help: "choose an address block that hosts can use"))
    }
    for route in network.routes { report.merge(check(route, in: network)) }
    report.merge(site(of: network))
    guard let gateway = network.gateway else { return report }
    if let kind = kind(of: gateway.value), kind != "link-local" || !network.hasNeighbour(gateway.value) {
      report.add(
        Diagnostic(
          FleetRules.addressReserved, "gateway \(gateway.value) is \(kind)", at: gateway.span,
          help: "use the router's own address"))
    }
    guard let block = network.block else { return report }
    if !network.hasNeighbour(gateway.value) {
      report.add(outside(gateway, "gateway", block))
    } else if let kind = kind(of: gateway.value, in: block.value) {
      report.add(
        Diagnostic(
          FleetRules.addressReserved, "gateway \(gateway.value) is the \(kind) address of \(block.value)",
          at: gateway.span,
          related: label("the network", block.span), help: "use the router's own address"))
    }
    return report
  }

  private static func site(of network: Network) -> Report {
    guard let site = network.site else { return Report() }
    let unrouted = network.routed.first { block in
      network.gateway == nil && !network.routes.contains { $0.destination.value.contains(block.base) }
    }
    guard network.block == nil || unrouted != nil else { return Report() }
    return Report(
      Diagnostic(
        FleetRules.noRoute,
        "network \(network.name.value) has no \(unrouted.map { "route to \($0)" } ?? "address block") in site \(site.value)",
        at: site.span, help: "give each network of a site a `cidr`, and a `gateway` or `routes`",
        severity: .error))
  }

  private static func outside(
    _ gateway: Sourced<IPAddress>, _ what: String, _ block: Sourced<AddressBlock>
  ) -> Diagnostic {
    let isOtherFamily = gateway.value.width != block.value.base.width
    return Diagnostic(
      FleetRules.addressOutside, "\(what) \(gateway.value) is outside \(block.value)", at: gateway.span,
      related: label("the network", block.span),
      help: "use the router's address in this network"
        + (isOtherFamily ? "" : ", or set `on-link: true` if nodes reach it directly"))
  }

  private static func check(_ route: Network.Route, in network: Network) -> Report {
    let (destination, gateway) = (route.destination, route.gateway)
    guard destination.value.base.width == gateway.value.width else {
      return Report(
        Diagnostic(
          FleetRules.addressOutside, "gateway \(gateway.value) cannot lead to \(destination.value)",
          at: gateway.span, help: "use IPv4 addresses for both, or IPv6 addresses for both"))
    }
    guard let block = network.block, !network.hasNeighbour(gateway.value) else { return Report() }
    return Report(outside(gateway, "gateway", block))
  }

  /// Networks that one node has a foot in each.
  private static func networks(of entry: NodeEntry, _ fleet: Fleet) -> Report {
    var report = Report()
    let node = entry.name.value.description
    for (index, address) in entry.addresses.enumerated() {
      guard let network = fleet.networks[address.network] else { continue }
      // DHCP of the public internet brings a default route, and networkd prefers the static one.
      if let gateway = network.gateway, gateway.value.width == 32, !address.isFurther,
        let leased = entry.automatic.first(where: {
          $0.method.value == .dhcp && fleet.networks[$0.network]?.block == nil
        })
      {
        report.add(
          Diagnostic(
            FleetRules.twoGateways, "\(node) prefers gateway \(gateway.value) to the one that DHCP gives it",
            at: address.address.span, related: label("the lease", leased.method.span),
            help: "remove the gateway of the internal network, and use `routes` there", severity: .warning,
            node: node))
      }
      for other in entry.addresses[..<index] {
        guard let first = fleet.networks[other.network] else { continue }
        if other.network == address.network {
          guard !address.isFurther else { continue }
          report.add(
            Diagnostic(
              FleetRules.networkOnTwoLinks, "\(node) has two addresses in network \(network.name.value)",
              at: address.address.span,
              related: label("the other one is here", other.address.span),
              help: "bond the two interfaces, or use different networks",
              node: node))
        } else if let one = network.block, let two = first.block, overlap(one.value, two.value) {
          report.add(
            Diagnostic(
              FleetRules.overlappingNetworks,
              "\(node) is in two overlapping networks, \(one.value) and \(two.value)",
              at: address.address.span,
              related: label("the other address is here", other.address.span)
                + label("network \(network.name.value)", one.span),
              help: "use address blocks that do not overlap", node: node))
        } else if let one = network.gateway, let two = first.gateway, one.value.width == two.value.width,
          one.value != two.value
        {
          report.add(
            Diagnostic(
              FleetRules.twoGateways, "\(node) has two default gateways, \(two.value) and \(one.value)",
              at: address.address.span,
              related: label("the first", two.span) + label("the second", one.span),
              help: "remove the gateway of the internal network, and use `routes` there", node: node))
        }
      }
    }
    return report
  }

  private static func overlap(_ one: AddressBlock, _ other: AddressBlock) -> Bool {
    one.contains(other.base) || other.contains(one.base)
  }

  // MARK: Addresses

  /// Routers announce prefixes of IPv6 alone, and a node makes an address of 64 bits of its own (RFC 4862, 5.5.3).
  private static func check(
    _ method: Sourced<AddressMethod>, in network: Network, of node: Name
  ) -> Report {
    guard method.value == .slaac, let block = network.block,
      block.value.base.width != 128 || block.value.prefix != 64
    else { return Report() }
    return Report(
      Diagnostic(
        FleetRules.impossibleMethod, "SLAAC gives no addresses in \(block.value)", at: method.span,
        related: label("network \(network.name.value)", block.span),
        help: block.value.base.width == 128
          ? "use `dhcp` or an address: SLAAC needs a /64" : "use `dhcp` or an address: SLAAC is for IPv6",
        node: node.description))
  }

  private static func check(_ entry: NodeEntry.Address, in network: Network, of node: Name) -> Report {
    let address = entry.address
    var report = Report()
    if let prefix = entry.prefix, let block = network.block, Int(prefix) < block.value.prefix {
      report.add(
        Diagnostic(
          FleetRules.addressOutside,
          "address \(address.value)/\(prefix) reaches beyond \(block.value)", at: address.span,
          related: label("network \(network.name.value)", block.span),
          help: "write \(address.value): the network has the prefix", node: node.description))
    }
    let place = node.description
    if address.value.isDocumentation {
      report.add(
        Diagnostic(
          FleetRules.documentationAddress, "address \(address.value) is reserved for documentation",
          at: address.span,
          help: "set \(node)'s real address before you deploy it", node: place))
    }
    if let kind = kind(of: address.value) {
      report.add(
        Diagnostic(
          FleetRules.addressReserved, "address \(address.value) is \(kind)", at: address.span,
          help: "choose an address for \(node) that other machines can reach", node: place))
      return report
    }
    if let gateway = network.gateway, gateway.value == address.value {
      let route =
        address.value.width == 32 ? "{0.0.0.0/0: \(address.value)}" : "{\"::/0\": \"\(address.value)\"}"
      report.add(
        Diagnostic(
          FleetRules.addressReserved, "address \(address.value) belongs to the gateway", at: address.span,
          related: label("the gateway", gateway.span),
          help:
            "choose a free address for \(node); if it is the router, replace the network's `gateway` with `routes: \(route)`",
          node: place))
    }
    guard let block = network.block else {
      if let gateway = network.gateway, gateway.value.width != address.value.width, !entry.isFurther {
        report.add(
          Diagnostic(
            FleetRules.addressOutside, "gateway \(gateway.value) cannot carry packets of \(address.value)",
            at: address.span,
            related: label("the gateway", gateway.span), help: "use one network for IPv4 and one for IPv6",
            node: place))
      }
      return report
    }
    if !block.value.contains(address.value) {
      report.add(
        Diagnostic(
          FleetRules.addressOutside, "address \(address.value) is outside \(block.value)", at: address.span,
          related: label("network \(network.name.value)", block.span),
          help: "choose an address in this network for \(node)", node: place))
    } else if let kind = kind(of: address.value, in: block.value) {
      report.add(
        Diagnostic(
          FleetRules.addressReserved, "address \(address.value) is the \(kind) address of \(block.value)",
          at: address.span,
          related: label("network \(network.name.value)", block.span),
          help: "choose a free address for \(node)",
          node: place))
    }
    return report
  }

  private static func kind(of address: IPAddress, in block: AddressBlock) -> String? {
    guard let broadcast = block.broadcast else { return nil }
    return address == broadcast ? "broadcast" : address == block.base ? "network" : nil
  }

  /// Blocks that no machine can be reached in (RFC 6890, RFC 4291).
  private static let reserved: [(block: AddressBlock, kind: String)] = [
    ("0.0.0.0/8", "not usable by a host"), ("127.0.0.0/8", "reserved for loopback"),
    ("224.0.0.0/4", "reserved for multicast"), ("240.0.0.0/4", "not usable by a host"),
    ("169.254.0.0/16", "link-local"),
    ("::/128", "not usable by a host"), ("::1/128", "reserved for loopback"),
    ("ff00::/8", "reserved for multicast"), ("fe80::/10", "link-local"),
  ].compactMap { text, kind in AddressBlock(text).map { ($0, kind) } }

  private static func kind(of address: IPAddress) -> String? {
    reserved.first { $0.block.contains(address) }?.kind
  }

  private static func label(_ message: String, _ span: Span?) -> [Label] {
    span.map { [Label(message, at: $0)] } ?? []
  }
}
