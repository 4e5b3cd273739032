extension Node {
  /// Addresses of all its network cards, in order of links, each once.
  public var macAddresses: [Sourced<MACAddress>] { cards.map(\.address) }

  /// All its network cards with the network that each is plugged into: a bond's members are on the
  /// bond's, and a card without addresses is on that of its bridge or of the first VLAN it carries.
  public var cards: [(address: Sourced<MACAddress>, network: Name?)] {
    var seen = Set<MACAddress>()
    var cards: [(address: Sourced<MACAddress>, network: Name?)] = []
    for link in links {
      let network = link.networks.first?.name.value ?? carried(on: link.name.value)
      switch link.kind {
      case .ethernet(let address): cards.append((address, network))
      case .bond(let members, _): cards += members.map { ($0, network) }
      case .named, .wired, .vlan, .bridge, .unmanaged: break
      }
    }
    return cards.filter { seen.insert($0.address.value).inserted }
  }

  private func carried(on link: Name) -> Name? {
    for other in links {
      let isAbove =
        switch other.kind {
        case .vlan(_, let parent): parent.value == link
        case .bridge(let members): members.contains { $0.value == link }
        case .ethernet, .named, .wired, .bond, .unmanaged: false
        }
      if isAbove, let network = other.networks.first { return network.name.value }
    }
    return nil
  }
}

extension Link {
  /// The name that the system gives the card, if the profile identifies it in that way.
  public var interfaceName: Sourced<String>? {
    if case .named(let name) = kind { name } else { nil }
  }
}
