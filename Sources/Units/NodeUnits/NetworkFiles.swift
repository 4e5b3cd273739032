import Diagnostics
public import FleetModel

extension NodeUnits {
  /// systemd-networkd's files for a node's links, in the order of the links: first those that make interfaces.
  public static func networkFiles(for node: Node) -> [NetworkFile] {
    let files = node.links.flatMap { NetworkFiles(link: $0, links: node.links).all }
    return files.filter(\.isDevice) + files.filter { !$0.isDevice }
  }
}

/// The files of one link.
private struct NetworkFiles {
  let link: Link
  /// All of the node's.
  let links: [Link]

  private var name: Sourced<String> { link.name.map(\.description) }

  var all: [NetworkFile] {
    switch link.kind {
    case .ethernet(let mac): [network("10-", match: Self.match(mac))]
    case .named(let name): [network("10-", match: Self.match(name: name))]
    // networkd takes the first file that matches, so the user's own files for single cards come before this one.
    case .wired: [network("90-", match: wiredCards)]
    case .bond(let members, let mode):
      [device("10-", kind: "bond", bond(mode)), network("10-", match: match)]
        + members.enumerated().map { member($1, at: $0) }
    case .vlan(let id, _):
      [device("20-", kind: "vlan", vlan(id)), network("20-", match: match)]
    case .bridge: [device("20-", kind: "bridge", nil), network("20-", match: match)]
    case .unmanaged: []
    }
  }

  // MARK: Interfaces

  private func device(_ prefix: String, kind: String, _ options: NetworkFile.Section?) -> NetworkFile {
    var device = NetworkFile.Section("NetDev")
    device.add("Name", name)
    device.add("Kind", .text(kind), link.name.origin)
    // Of its own accord networkd makes an address up, which no DHCP server and no hoster's switch knows.
    if kind != "vlan", let mac = Self.card(of: link, links, depth: 0) {
      device.add("MACAddress", mac.map(\.description))
    }
    return NetworkFile(
      prefix + name.value, isDevice: true, [device] + (options.map { [$0] } ?? []), link.name.origin)
  }

  /// The first card below an interface.
  private static func card(of link: Link, _ links: [Link], depth: Int) -> Sourced<MACAddress>? {
    let below: [Name]
    switch link.kind {
    case .ethernet(let mac): return mac
    case .bond(let members, _): return members.first
    case .vlan(_, let parent): below = [parent.value]
    case .bridge(let members): below = members.map(\.value)
    case .named, .wired, .unmanaged: return nil
    }
    // A link that is below itself has been reported.
    guard depth < links.count else { return nil }
    return below.lazy.compactMap { name in
      links.first { $0.name.value == name }.flatMap { card(of: $0, links, depth: depth + 1) }
    }.first
  }

  /// The kernel looks at the members' carriers only where it is told how often: without that, a bond never leaves a
  /// member whose cable is pulled.
  private func bond(_ mode: Sourced<String>) -> NetworkFile.Section {
    var section = NetworkFile.Section("Bond")
    section.add("Mode", mode)
    section.add("MIIMonitorSec", .text("100ms"), .standard("bond.monitoring"))
    // A partner that is silent is left after three seconds instead of ninety.
    if mode.value == "802.3ad" {
      section.add("LACPTransmitRate", .text("fast"), .standard("bond.monitoring"))
    }
    return section
  }

  private func vlan(_ id: Sourced<Int>) -> NetworkFile.Section {
    var section = NetworkFile.Section("VLAN")
    section.add("Id", .integer(id.value), id.origin)
    return section
  }

  /// The bond is up with one of its members; none of them may hold up the boot.
  private func member(_ mac: Sourced<MACAddress>, at index: Int) -> NetworkFile {
    var network = NetworkFile.Section("Network")
    network.add("Bond", name)
    return NetworkFile(
      "10-\(name.value)-port\(index)", [Self.match(mac), network, online("no", mtu: link.mtu)], mac.origin)
  }

  // MARK: What they get

  private func network(_ prefix: String, match: NetworkFile.Section) -> NetworkFile {
    let vlans = links.filter { other in
      if case .vlan(_, let parent) = other.kind { parent.value == link.name.value } else { false }
    }.map { $0.name.map(\.description) }
    if let bridge {
      var network = NetworkFile.Section("Network")
      network.add("VLAN", vlans)
      network.add("Bridge", bridge.name.map(\.description))
      return NetworkFile(
        prefix + name.value, [match, network, online("no", mtu: link.mtu ?? bridge.mtu)], link.name.origin)
    }
    let networks = link.networks
    var network = NetworkFile.Section("Network")
    for item in link.addresses { network.add("Address", item.address.map { "\($0)/\(item.prefix)" }) }
    let routers = routers
    network.add("Gateway", routers.near)
    network.add("DNS", networks.flatMap { $0.dns.map { $0.map(\.description) } })
    network.add("NTP", networks.flatMap(\.ntp))
    network.add("VLAN", vlans)
    addAutomatic(to: &network)
    var dhcp = NetworkFile.Section("DHCPv4")
    // As firmware and installers ask, so that the node keeps the address that it was installed at.
    if let method = method(.dhcp, width: 32) { dhcp.add("ClientIdentifier", .text("mac"), method.origin) }
    let mtu = link.mtu ?? networks.compactMap(\.mtu).min { $0.value < $1.value }
    return NetworkFile(
      prefix + name.value, [match, network] + routers.far + routes + [dhcp, online(state, mtu: mtu)],
      link.name.origin)
  }

  /// The bridge that the link is plugged into: it has the addresses.
  private var bridge: Link? {
    links.first { other in
      guard case .bridge(let members) = other.kind else { return false }
      return members.contains { $0.value == link.name.value }
    }
  }

  private func method(_ method: AddressMethod, width: Int) -> Sourced<AddressMethod>? {
    link.automatic.first { $0.method.value == method && method.width(in: $0.network) == width }?.method
  }

  private func addAutomatic(to network: inout NetworkFile.Section) {
    let standard = Origin.standard("nixos.static-addresses")
    let (four, six) = (method(.dhcp, width: 32), method(.dhcp, width: 128))
    let word = four == nil ? (six == nil ? "no" : "ipv6") : (six == nil ? "ipv4" : "yes")
    network.add("DHCP", .text(word), (four ?? six)?.origin ?? standard)
    // DHCPv6 has no routers: they announce themselves.
    let announced = method(.slaac, width: 128) ?? six
    network.add("IPv6AcceptRA", .boolean(announced != nil), announced?.origin ?? standard)
    if hasNoCarrier { network.add("ConfigureWithoutCarrier", .boolean(true), link.name.origin) }
  }

  /// The default routers of networks in which the profile gives the address; else whoever gives it names them.
  ///
  /// A router outside the link's own block (the public /32 of a rented machine) is declared to be on the link; without
  /// that networkd refuses the route.
  private var routers: (near: [Sourced<String>], far: [NetworkFile.Section]) {
    var near: [Sourced<String>] = []
    var far: [NetworkFile.Section] = []
    var seen = Set<IPAddress>()
    for item in link.addresses {
      guard let gateway = item.network.gateway, seen.insert(gateway.value).inserted else { continue }
      if isNear(gateway.value, in: item.network) {
        near.append(gateway.map(\.description))
      } else {
        var route = NetworkFile.Section("Route")
        route.add("Gateway", gateway.map(\.description))
        route.add("GatewayOnLink", .boolean(true), gateway.origin)
        far.append(route)
      }
    }
    return (near, far)
  }

  private var routes: [NetworkFile.Section] {
    link.networks.flatMap { network in
      // The router itself has no route through itself.
      network.routes.filter { route in
        !links.flatMap(\.addresses).contains { $0.address.value == route.gateway.value }
      }.map { route in
        var section = NetworkFile.Section("Route")
        section.add("Destination", route.destination.map(\.description))
        section.add("Gateway", route.gateway.map(\.description))
        if !isNear(route.gateway.value, in: network) {
          section.add("GatewayOnLink", .boolean(true), route.gateway.origin)
        }
        return section
      }
    }
  }

  /// Whether one of the link's own prefixes leads to a router. Where something else gives the address, its prefix is the
  /// network's.
  private func isNear(_ router: IPAddress, in network: Network) -> Bool {
    if router.width == 128, router.isLinkLocal { return true }
    guard let block = network.block?.value, block.contains(router) else { return false }
    let own = link.addresses.filter { $0.network.name.value == network.name.value }
    return own.isEmpty
      || own.contains { $0.address.value.masked(to: $0.prefix) == router.masked(to: $0.prefix) }
  }

  // MARK: Waiting

  /// A bridge between programs of the node is up before any of them runs.
  private var hasNoCarrier: Bool {
    if case .bridge(let members) = link.kind { members.isEmpty } else { false }
  }

  /// network-online.target waits for an address that reaches others; a link that only carries VLANs has none.
  private var state: String {
    hasNoCarrier ? "no" : link.networks.isEmpty ? "carrier" : "routable"
  }

  private func online(_ state: String, mtu: Sourced<Int>?) -> NetworkFile.Section {
    var section = NetworkFile.Section("Link")
    if let mtu { section.add("MTUBytes", mtu.map(String.init)) }
    section.add("RequiredForOnline", .text(state), .standard("nixos.required-for-online"))
    return section
  }

  /// By the address that is burnt in: bonds, their members and VLANs share the other one.
  private static func match(_ mac: Sourced<MACAddress>) -> NetworkFile.Section {
    var section = NetworkFile.Section("Match")
    section.add("PermanentMACAddress", mac.map(\.description))
    return section
  }

  private var match: NetworkFile.Section { Self.match(name: name) }

  private static func match(name: Sourced<String>) -> NetworkFile.Section {
    var section = NetworkFile.Section("Match")
    section.add("Name", name)
    return section
  }

  /// Matches the kernel's and udev's names of Ethernet cards. A VLAN such as `eth0.20` is none of them.
  private var wiredCards: NetworkFile.Section {
    var section = Self.match(name: name.map { _ in "en* eth*" })
    section.add("Kind", .text("!bond bridge macvlan tun vlan"), name.origin)
    return section
  }
}
