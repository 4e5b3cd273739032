internal import FleetModel

/// The keys of a network in a fleet's `networks`.
enum NetworkKeys {
  static let schema: ObjectSchema = .init(
    "a network", keys: [cidr, gateway, onLink, routes, dns, ntp, names, mtu, site, managed])

  static let cidr: Key<AddressBlock> = .init(
    "cidr", type: Grammar.block, summary: "Address block. Omit it for the public internet.", effect: .fact,
    example: "192.168.100.0/24")

  static let gateway: Key<IPAddress> = .init(
    "gateway", type: Grammar.address, summary: "Default gateway.", effect: .interfaces(isFact: true),
    example: "192.168.100.1")

  static let onLink: DefaultedKey<Bool> = .init(
    "on-link", type: Grammar.boolean,
    summary: """
      Whether nodes reach the gateway directly although its address is outside the block. They always do \
      if the block is a single address or the gateway's address is link-local.
      """,
    default: "false", origin: "network.on-link", effect: .interfaces(isFact: true), example: "true")

  static let routes: Field = .init(
    "routes", type: .map(key: Grammar.block, value: .scalar(Grammar.address)),
    summary: "Static routes: the gateway for each destination.", effect: .interfaces(isFact: false),
    example: "{10.0.0.0/8: 192.168.100.254}")

  static let dns: ListKey<IPAddress> = .init(
    "dns", of: Grammar.address, summary: "DNS servers, in order.", effect: .interfaces(isFact: true),
    example: "[192.168.100.1]")

  static let ntp: ListKey<String> = .init(
    "ntp", of: Grammar.host, summary: "NTP servers.", effect: .interfaces(isFact: false),
    example: "[192.168.100.1]")

  static let names: DefaultedKey<Network.NameResolution> = .init(
    "names", type: Grammar.cases(),
    summary: """
      How a node resolves the names of others. Its hosts file lists the members of its groups, and the \
      nodes that its services refer to.
      """,
    default: "hosts-file", origin: "network.names", example: "dns")

  static let mtu: Key<Int> = .init(
    "mtu", type: Grammar.integer(576...9216, "an MTU from 576 to 9216"), summary: "MTU in bytes.",
    effect: .interfaces(isFact: false), example: "9000")

  static let site: Key<Name> = .init(
    "site", type: Grammar.name,
    summary: "Networks with the same site reach each other through their routers, so their nodes are peers.",
    effect: .fact, example: "dc1")

  static let managed: DefaultedKey<Bool> = .init(
    "managed", type: Grammar.boolean,
    summary: """
      With `false`, something else configures the network, such as a VPN. Its addresses never go onto a \
      node's interfaces, and its ports are closed there.
      """,
    default: "true", example: "false")
}
