import Diagnostics
import FleetModel
import NodeUnits
import Testing

/// systemd-networkd's files as a host without NixOS gets them. NixOS evaluates the same as options: see
/// Tests/VM/network-start.
@Suite struct NetworkFileTests {
  private static func sourced<Value>(_ value: Value) -> Sourced<Value> { Sourced(value, .standard("test")) }

  private func name(_ text: String) throws -> Sourced<Name> { Self.sourced(try #require(Name(text))) }
  private func address(_ text: String) throws -> Sourced<IPAddress> {
    Self.sourced(try #require(IPAddress(text)))
  }
  private func mac(_ number: Int) throws -> Sourced<MACAddress> {
    Self.sourced(try #require(MACAddress("52:54:00:00:00:0\(number)")))
  }

  private func network(_ text: String, _ block: String?, gateway: String? = nil) throws -> Network {
    var network = Network(name: try name(text))
    network.block = try block.map { Self.sourced(try #require(AddressBlock($0))) }
    network.gateway = try gateway.map(address)
    return network
  }

  private func link(
    _ text: String, _ kind: Link.Kind, _ addresses: [(Network, String)] = [],
    automatic: [(Network, AddressMethod)] = []
  ) throws -> Link {
    var link = Link(
      name: try name(text), kind: kind,
      addresses: try addresses.map { LinkAddress(network: $0, address: try address($1)) }, mtu: nil)
    link.automatic = automatic.map { Link.AutomaticAddress(network: $0, method: Self.sourced($1)) }
    return link
  }

  /// The files by name, each as one text.
  private func files(_ links: [Link]) throws -> [String: String] {
    var fixture = Fixture()
    var node = try fixture.node([])
    node.links = links
    return Dictionary(
      uniqueKeysWithValues: NodeUnits.networkFiles(for: node).map { file in
        (String(file.path.dropFirst(NetworkFile.folder.utf8.count)), file.lines.joined(separator: "\n"))
      })
  }

  @Test func `a card gets its address, routers and routes`() throws {
    var lan = try network("lan", "10.0.0.0/24", gateway: "10.0.0.1")
    lan.routes = [
      Network.Route(
        destination: Self.sourced(try #require(AddressBlock("10.9.0.0/16"))), gateway: try address("10.0.0.9")
      ),
      // The node itself is that router.
      Network.Route(
        destination: Self.sourced(try #require(AddressBlock("10.8.0.0/16"))), gateway: try address("10.0.0.2")
      ),
    ]
    let six = try network("six", "fd00::/64", gateway: "fe80::1")
    let files = try files([
      link("lan", .ethernet(mac(1)), [(lan, "10.0.0.2"), (lan, "10.0.0.3"), (six, "fd00::2")])
    ])
    #expect(
      files == [
        "10-lan.network": """
        [Match]
        PermanentMACAddress=52:54:00:00:00:01

        [Network]
        Address=10.0.0.2/24
        Address=10.0.0.3/24
        Address=fd00::2/64
        Gateway=10.0.0.1
        Gateway=fe80::1
        DHCP=no
        IPv6AcceptRA=no

        [Route]
        Destination=10.9.0.0/16
        Gateway=10.0.0.9

        [Link]
        RequiredForOnline=routable
        """
      ])
  }

  @Test(
    arguments: [
      ("172.31.1.1", "185.12.64.10/32", true), ("10.0.0.1", "10.0.0.0/24", false),
      ("fe80::1", "fd00::/64", false),
      ("fd01::1", "fd00::/64", true), ("172.31.1.1", nil, true), ("fe80::1", nil, false),
    ])
  func `a router beyond the node's own prefix is declared to be on the link`(
    gateway: String, block: String?, isFar: Bool
  ) throws {
    let wan = try network("wan", block, gateway: gateway)
    let own =
      gateway.contains(":") ? "fd00::10" : block?.hasPrefix("10.") == true ? "10.0.0.10" : "185.12.64.10"
    let text = try #require(files([link("wan", .ethernet(mac(1)), [(wan, own)])])["10-wan.network"])
    #expect(text.contains("[Route]\nGateway=\(gateway)\nGatewayOnLink=yes") == isFar)
    #expect(text.contains("IPv6AcceptRA=no\n\n[Link]") == !isFar)
  }

  @Test(
    arguments: [
      ([("10.0.0.0/24", .dhcp)], "ipv4", "no"), ([(nil, .dhcp)], "ipv4", "no"),
      ([("fd00::/64", .dhcp)], "ipv6", "yes"),
      ([("fd00::/64", .slaac)], "no", "yes"),
      ([("10.0.0.0/24", .dhcp), ("fd00::/64", .slaac)], "ipv4", "yes"),
      ([("10.0.0.0/24", .dhcp), ("fd00::/64", .dhcp)], "yes", "yes"),
    ] as [([(String?, AddressMethod)], String, String)])
  func `a card asks for what the profile does not give`(
    methods: [(String?, AddressMethod)], dhcp: String, announcements: String
  ) throws {
    let networks = try methods.enumerated().map { index, method in
      // The server says who the router is.
      (
        try network("net\(index)", method.0, gateway: method.0?.contains(":") == false ? "10.0.0.1" : nil),
        method.1
      )
    }
    let text = try #require(files([link("lan", .ethernet(mac(1)), automatic: networks)])["10-lan.network"])
    #expect(text.contains("[Network]\nDHCP=\(dhcp)\nIPv6AcceptRA=\(announcements)\n"))
    #expect(text.contains("ClientIdentifier=mac") == (dhcp == "ipv4" || dhcp == "yes"))
  }

  @Test(
    arguments: [
      "balance-rr", "active-backup", "balance-xor", "broadcast", "802.3ad", "balance-tlb", "balance-alb",
    ])
  func `a bond notices a dead member in every mode`(mode: String) throws {
    let members = try [mac(1), mac(2)]
    let files = try files([link("uplink", .bond(members: members, mode: Self.sourced(mode)))])
    let device = try #require(files["10-uplink.netdev"])
    #expect(
      device.hasPrefix(
        "[NetDev]\nName=uplink\nKind=bond\nMACAddress=52:54:00:00:00:01\n\n[Bond]\nMode=\(mode)\n"))
    #expect(device.contains("\nMIIMonitorSec=100ms"))
    #expect(device.contains("LACPTransmitRate=fast") == (mode == "802.3ad"))
    #expect(files["10-uplink-port1.network"]?.contains("Bond=uplink") == true)
  }

  @Test func `a bridge has the address, its members only lead to it`() throws {
    let lan = try network("lan", "10.0.0.0/24", gateway: "10.0.0.1")
    let files = try files([
      link("port", .ethernet(mac(1))), link("guests", .vlan(id: Self.sourced(30), on: name("trunk"))),
      link("trunk", .ethernet(mac(2))),
      link("br0", .bridge(members: [name("guests"), name("port")]), [(lan, "10.0.0.2")]),
      link("inner", .bridge(members: []), [(network("home", "10.1.0.0/24"), "10.1.0.1")]),
    ])
    #expect(
      files["10-port.network"]?.contains("[Network]\nBridge=br0\n\n[Link]\nRequiredForOnline=no") == true)
    #expect(files["20-guests.network"]?.contains("[Network]\nBridge=br0\n") == true)
    #expect(files["10-trunk.network"]?.contains("VLAN=guests\nDHCP=no") == true)
    #expect(files["20-br0.network"]?.contains("Address=10.0.0.2/24\nGateway=10.0.0.1\n") == true)
    // DHCP servers and switches know the card's address, not one that networkd makes up.
    #expect(files["20-br0.netdev"] == "[NetDev]\nName=br0\nKind=bridge\nMACAddress=52:54:00:00:00:02")
    #expect(
      files["20-inner.network"]?.contains("ConfigureWithoutCarrier=yes\n\n[Link]\nRequiredForOnline=no")
        == true)
  }
}
