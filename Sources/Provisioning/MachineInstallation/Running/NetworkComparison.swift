internal import FleetModel

/// A running machine's network beside its profile's. What the profile adds is no difference: a rescue system has only what
/// it needs itself. What it contradicts is one, because the machine's own is known to work.
struct NetworkComparison {
  private let node: Node
  private let machine: MachineNetwork
  private(set) var objections: [Objection] = []

  init(_ node: Node, _ machine: MachineNetwork) {
    (self.node, self.machine) = (node, machine)
    compareCards()
    guard objections.isEmpty else { return }
    compareAddresses()
    for width in [32, 128] { compareGateways(width) }
    compareRoutes()
  }

  /// What, the machine's, the profile's.
  var rows: [[String]] {
    let automatic: [String] = node.links.flatMap(\.automatic).map(\.method.value.rawValue)
    let own: [MachineNetwork.Route] = machine.routes
    let lists: [(String, [String], [String])] = [
      ("MAC address", machine.cards.sorted().map(\.description), cards.map(\.description)),
      (
        "address", machine.addresses.map { "\($0.address)/\($0.prefix)" },
        node.addresses.map { "\($0.address.value)/\($0.prefix)" } + automatic
      ),
      (
        "gateway", own.filter { $0.destination == nil }.map { "\($0.gateway)" },
        Set(node.addresses.compactMap(\.network.gateway?.value)).sorted().map { "\($0)" }
      ),
      (
        "route", own.compactMap { route in route.destination.map { "\($0) via \(route.gateway)" } },
        routes.map { "\($0.destination.value) via \($0.gateway.value)" }
      ),
    ]
    return lists.flatMap { Self.rows($0, $1, $2) }
  }

  /// Equal values share a row.
  private static func rows(_ what: String, _ found: [String], _ wanted: [String]) -> [[String]] {
    let (left, right) = (found.filter { !wanted.contains($0) }, wanted.filter { !found.contains($0) })
    return found.filter(wanted.contains).map { [what, $0, $0] }
      + (0..<max(left.count, right.count)).map {
        [what, left.dropFirst($0).first ?? "-", right.dropFirst($0).first ?? "-"]
      }
  }

  private var cards: [MACAddress] { Set(node.links.flatMap { way(of: $0).cards }).sorted() }
  private var routes: [Network.Route] { node.links.flatMap(\.networks).flatMap(\.routes) }

  private func way(of link: Link, depth: Int = 0) -> MachineNetwork.Way {
    let lower: [MachineNetwork.Way] = node.links
      .filter { depth < node.links.count && link.lowerLinks.contains($0.name.value) }
      .map { way(of: $0, depth: depth + 1) }
    let below = Set(lower.flatMap(\.cards))
    return switch link.kind {
    case .ethernet(let card): .init(cards: [card.value], vlan: 0)
    case .bond(let members, _): .init(cards: Set(members.map(\.value)), vlan: 0)
    case .vlan(let id, _): .init(cards: below, vlan: id.value)
    case .named, .wired, .bridge, .unmanaged: .init(cards: below, vlan: lower.first?.vlan ?? 0)
    }
  }

  /// The links that ask for an address of this family, and for their routes with it.
  private func automaticLinks(_ width: Int) -> [Link] {
    node.links.filter { $0.automatic.contains { $0.method.value.width(in: $0.network) == width } }
  }

  private mutating func compareCards() {
    for card in cards where !machine.cards.contains(card) {
      objections.append(
        Objection(
          "has no network card with the MAC address \(card)",
          "check that it is the right machine, then correct `mac`"))
    }
  }

  private mutating func compareAddresses() {
    for link in node.links {
      for wanted in link.addresses.map(\.address.value) {
        let found: [MachineNetwork.Way] = machine.addresses.filter { $0.address == wanted }.map(\.way)
        guard let first = found.first, !found.contains(where: way(of: link).meets) else { continue }
        objections.append(
          Objection(
            "has \(wanted) on \(first.text), and its profile has it on \(way(of: link).text)",
            "correct `mac` or `links`"))
      }
    }
    guard let reached = machine.addresses.first(where: { $0.address == machine.server }),
      !node.addresses.contains(where: { $0.address.value == reached.address }),
      !automaticLinks(reached.address.width).contains(where: { way(of: $0).meets(reached.way) })
    else { return }
    objections.append(
      Objection(
        "is reached at \(reached.address), which its profile does not give it",
        "add it to `addresses`, or `dhcp` if a server gives it"))
  }

  private mutating func compareGateways(_ width: Int) {
    let routes: [MachineNetwork.Route] = machine.routes.filter { $0.width == width }
    let standard: [MachineNetwork.Route] = routes.filter { $0.destination == nil }
    guard let used = standard.first?.gateway else { return }
    let wanted = Set(node.addresses.compactMap(\.network.gateway?.value).filter { $0.width == width })
    if wanted.isEmpty, machine.server?.width == width, automaticLinks(width).isEmpty {
      objections.append(
        Objection(
          "has the gateway \(used), and its profile has none", "add `gateway: \(used)` to its network"))
    }
    guard !standard.allSatisfy(\.isAnnounced) else { return }
    for gateway in wanted.sorted() where !routes.contains(where: { $0.gateway == gateway }) {
      objections.append(
        Objection(
          "has the gateway \(used), and its profile says \(gateway)",
          "correct `gateway`; if the profile is right, give the running machine that gateway first"))
    }
  }

  private mutating func compareRoutes() {
    for wanted in routes {
      let found: [IPAddress] = machine.routes.filter { $0.destination == wanted.destination.value }.map(
        \.gateway)
      guard let first = found.first, !found.contains(wanted.gateway.value) else { continue }
      objections.append(
        Objection(
          "reaches \(wanted.destination.value) through \(first), and its profile says \(wanted.gateway.value)",
          "correct `routes`"))
    }
    // The way back to the operator.
    guard let client = machine.client, automaticLinks(client.width).isEmpty,
      let back = machine.routes.filter({ $0.destination?.contains(client) == true })
        .max(by: { $0.destination?.prefix ?? 0 < $1.destination?.prefix ?? 0 }),
      let destination = back.destination,
      !routes.contains(where: { $0.destination.value.contains(client) }),
      !node.addresses.contains(where: { $0.network.gateway?.value == back.gateway })
    else { return }
    objections.append(
      Objection(
        "answers this connection through \(back.gateway), and its profile has no such route",
        "add a route to \(destination) to `routes` of its network"))
  }
}
