internal import FleetModel

/// A node's links as the lines that `imagegen-links` follows, each interface after those that it is made of.
///
/// Interfaces are called `link0`, `link1` and so on: the image has no udev, so the profile's name may be the kernel's for
/// another card.
struct LinkPlan {
  private let links: [Link]
  private var lines: [String] = []
  /// The interfaces of the links that were planned; `nil` for one that the image cannot have.
  private var interfaces: [Name: String?] = [:]

  var text: String { lines.map { $0 + "\n" }.joined() }

  init(_ links: [Link]) {
    self.links = links
    for link in links {
      guard let interface = interface(link.name.value) else { continue }
      configure(interface, as: link)
    }
  }

  private mutating func interface(_ name: Name) -> String? {
    if let planned = interfaces[name] { return planned }
    interfaces[name] = .some(nil)
    guard let index = links.firstIndex(where: { $0.name.value == name }) else { return nil }
    let link: Link = links[index]
    let own: String = "link\(index)"
    switch link.kind {
    case .ethernet(let mac): lines.append("card \(own) \(mac.value)")
    case .bond(let members, let mode):
      let ports: [String] = members.indices.map { "\(own)p\($0)" }
      lines += zip(ports, members).map { "card \($0) \($1.value)" }
      lines.append("bond \(own) \(mode.value) \(ports.joined(separator: " "))")
    case .vlan(let id, let parent):
      guard let lower = interface(parent.value) else { return nil }
      lines.append("vlan \(own) \(id.value) \(lower)")
    case .bridge(let members):
      let ports: [String] = members.compactMap { interface($0.value) }
      guard !ports.isEmpty else { return nil }
      lines.append("bridge \(own) \(ports.joined(separator: " "))")
    case .named, .wired, .unmanaged: return nil
    }
    if let mtu = link.mtu?.value ?? link.networks.compactMap(\.mtu?.value).min() {
      lines.append("mtu \(own) \(mtu)")
    }
    interfaces[name] = own
    return own
  }

  private mutating func configure(_ interface: String, as link: Link) {
    if !link.networks.isEmpty { lines.append("addressed \(interface)") }
    lines += link.addresses.map { "address \(interface) \($0.address.value)/\($0.prefix)" }
    let asked: [Int] = link.automatic.map { $0.method.value.width(in: $0.network) }
    if asked.contains(32) { lines.append("dhcp \(interface)") }
    // An address made of a router's prefix would be preferred to the profile's.
    if !asked.contains(128), link.addresses.contains(where: { $0.address.value.width == 128 }) {
      lines.append("static6 \(interface)")
    }
    for network in link.networks {
      let isStatic: Bool = link.addresses.contains { $0.network.name.value == network.name.value }
      if isStatic, let gateway = network.gateway {
        lines.append("route \(interface) default \(gateway.value)")
      }
      // A router has no route through itself.
      let routes = network.routes.filter { route in
        !link.addresses.contains { $0.address.value == route.gateway.value }
      }
      lines += routes.map { "route \(interface) \($0.destination.value) \($0.gateway.value)" }
      lines += network.dns.map { "dns \(interface) \($0.value)" }
    }
  }
}
