internal import Diagnostics
internal import Encodings
public import FleetModel

/// Says from where a machine's firmware can ask for a boot file, according to its profile.
public struct MachineWiring: Hashable, Sendable {
  /// A card in one IPv4 network.
  public struct Connection: Hashable, Sendable {
    public let mac: MACAddress
    /// This is `nil` if the profile does not say which network the firmware's requests go to.
    public let network: AddressBlock?
    /// Whether the network has a router, which can relay DHCP.
    public let hasGateway: Bool

    public init(mac: MACAddress, network: AddressBlock?, hasGateway: Bool) {
      self.mac = mac
      self.network = network
      self.hasGateway = hasGateway
    }
  }

  public let architecture: Architecture
  public let connections: [Connection]

  /// The networks that the profile names for its cards.
  public var networks: [AddressBlock] { connections.compactMap(\.network) }
}

extension MachineWiring {
  init(_ node: Node) {
    architecture = node.target.architecture.value
    connections = node.links.flatMap { link in
      let networks = node.firmwareNetworks(on: link).filter { $0.block?.value.base.width == 32 }
      return link.cardAddresses.flatMap { mac in
        networks.isEmpty
          ? [Connection(mac: mac, network: nil, hasGateway: false)]
          : networks.map {
            Connection(mac: mac, network: $0.block?.value, hasGateway: $0.defaultRouter != nil)
          }
      }
    }
  }

  var json: JSONValue {
    .object([
      "architecture": .string(architecture.rawValue), "connections": .array(connections.map(\.json)),
    ])
  }

  init?(json: JSONValue) {
    guard let architecture = json["architecture"]?.text.flatMap(Architecture.init),
      let connections = json.list("connections", Connection.init(json:))
    else { return nil }
    self.init(architecture: architecture, connections: connections)
  }
}

extension MachineWiring.Connection {
  fileprivate var json: JSONValue {
    .object([
      "mac": .string("\(mac)"), "network": network.map { .string("\($0)") }, "gateway": .flag(hasGateway),
    ])
  }

  fileprivate init?(json: JSONValue) {
    let network = json["network"]?.text.flatMap(AddressBlock.init)
    guard let mac = json["mac"]?.text.flatMap(MACAddress.init),
      json["network"] == nil || network?.base.width == 32
    else { return nil }
    self.init(mac: mac, network: network, hasGateway: json["gateway"] == .bool(true))
  }
}

extension Node {
  /// Returns the networks of a link and of the links above it. Firmware reaches a VLAN only if it is set up for that.
  fileprivate func firmwareNetworks(on link: Link) -> [Network] {
    let upperLinks = links.filter { other in
      if case .vlan = other.kind, !netboot.isTagged { return false }
      return other.lowerLinks.contains(link.name.value)
    }
    return link.networks + upperLinks.flatMap(firmwareNetworks)
  }
}

extension Link {
  fileprivate var cardAddresses: [MACAddress] {
    switch kind {
    case .ethernet(let mac): [mac.value]
    case .bond(let members, _): members.map(\.value)
    case .named, .wired, .vlan, .bridge, .unmanaged: []
    }
  }
}
