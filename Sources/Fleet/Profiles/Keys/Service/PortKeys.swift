internal import Diagnostics
internal import FleetModel

/// The keys of a port in a service's `ports`. `PortResolution` turns them into a `Port`.
enum PortKeys {
  static let variants: [ObjectSchema] = [
    ObjectSchema("a TCP port", keys: [tcp, network, from, socket]),
    ObjectSchema("a UDP port", keys: [udp, network, from, socket]),
  ]

  static let tcp: Key<PortRange> = declareNumber(for: .tcp)

  static let udp: Key<PortRange> = declareNumber(for: .udp)

  static let network: Key<Name> = .init(
    "network", type: Grammar.name, summary: "Network to bind to.", defaultDescription: "all", example: "lan")

  static let from: Field = .init(
    "from", type: .list(.either(.scalar(Grammar.portScope.scalarType), .object(nodesSchema)), minimum: 1),
    summary: """
      Who may connect: `peers` are the hosts of the node's networks, `clients` is anyone, `{each: SERVICE}` are the nodes \
      that run a service, and an address or a prefix admits these sources. The node's `firewall` enforces it. With \
      `[local]`, `{listen: …}` and `socket` also bind the port to the loopback interface.
      """,
    default: .described("the node alone if it has a firewall, as the service listens on all interfaces"),
    example: "[peers, clients]")

  /// The key of an item of `from` that is a mapping.
  static let each: Key<Name> = .init(
    "each", type: Grammar.name, isRequired: true, summary: "Service whose nodes may connect.",
    example: "store")

  private static let nodesSchema: ObjectSchema = .init("the nodes of a service", keys: [each])

  static let socket: DefaultedKey<Bool> = .init(
    "socket", type: Grammar.boolean,
    summary:
      "Whether systemd listens, and passes the socket to the program. Connections then wait while the service restarts.",
    default: "false", example: "true")

  /// Returns the declaration of the key that gives the number of a port with this protocol.
  private static func declareNumber(for transport: Port.TransportProtocol) -> Key<PortRange> {
    Key(
      transport.rawValue, type: Grammar.portOrRange, acceptsReference: true, isRequired: true,
      summary: "Port number, or a range as `FIRST-LAST`.", example: "2379")
  }
}
