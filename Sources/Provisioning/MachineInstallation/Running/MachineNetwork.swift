internal import FleetModel

/// The addresses and routes of a running machine, as ip(8) prints them.
struct MachineNetwork: Sendable {
  /// Where an interface's frames leave the machine.
  struct Way: Sendable {
    let cards: Set<MACAddress>
    /// 0 without a tag.
    let vlan: Int

    func meets(_ other: Way) -> Bool { vlan == other.vlan && !cards.isDisjoint(with: other.cards) }

    var text: String {
      (cards.isEmpty ? "no card" : cards.sorted().map(\.description).joined(separator: "+"))
        + (vlan == 0 ? "" : " VLAN \(vlan)")
    }
  }

  struct Address: Sendable {
    let address: IPAddress
    let prefix: Int
    let way: Way
  }

  /// One through a router.
  struct Route: Sendable {
    /// `nil` for the default route.
    let destination: AddressBlock?
    let gateway: IPAddress
    /// Of the addresses that it leads to.
    let width: Int
    /// Whether the router has announced itself. It then has other addresses than the one that it announces.
    let isAnnounced: Bool
  }

  let cards: Set<MACAddress>
  /// Without those of the host itself and of one link.
  let addresses: [Address]
  let routes: [Route]
  /// The two ends of the operator's connection, as the machine sees them.
  let client: IPAddress?
  let server: IPAddress?

  init(_ facts: MachineFacts) {
    var ways: [String: Way] = [:]
    for words in facts.words("interface") where words.count >= 2 {
      let cards: [MACAddress] = words.dropFirst(2).compactMap { MACAddress($0) }.filter { $0.bits != 0 }
      ways[words[0]] = Way(cards: Set(cards), vlan: Int(words[1]) ?? 0)
    }
    cards = Set(ways.values.flatMap(\.cards))
    addresses = facts.words("address").compactMap { words in
      guard words.count >= 3, Self.values(of: "scope", in: words) == ["global"] else { return nil }
      let parts: [String] = words[2].split(separator: "/").map(String.init)
      guard let address = parts.first.flatMap({ IPAddress($0) }) else { return nil }
      return Address(
        address: address, prefix: parts.dropFirst().first.flatMap { Int($0) } ?? address.width,
        way: ways[words[0]] ?? Way(cards: [], vlan: 0))
    }
    routes =
      facts.words("route4").flatMap { Self.routes($0, width: 32) }
      + facts.words("route6").flatMap { Self.routes($0, width: 128) }
    let ends: [IPAddress] = (facts.words("connection").first ?? []).compactMap { IPAddress($0) }
    (client, server) = ends.count == 2 ? (ends[0], ends[1]) : (nil, nil)
  }

  private static func routes(_ words: [String], width: Int) -> [Route] {
    guard let first = words.first else { return [] }
    let destination: AddressBlock? = AddressBlock(first) ?? AddressBlock("\(first)/\(width)")
    guard destination != nil || first == "default" else { return [] }
    let isAnnounced: Bool = values(of: "proto", in: words) == ["ra"]
    return values(of: "via", in: words.filter { $0 != "inet6" }).compactMap { IPAddress($0) }.map {
      Route(destination: destination, gateway: $0, width: width, isAnnounced: isAnnounced)
    }
  }

  private static func values(of key: String, in words: [String]) -> [String] {
    zip(words, words.dropFirst()).filter { $0.0 == key }.map(\.1)
  }
}
