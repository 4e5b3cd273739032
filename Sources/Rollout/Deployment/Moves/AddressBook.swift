internal import FleetAccess
internal import FleetModel

/// Which addresses of the fleet's nodes the release of a node has.
struct AddressBook {
  /// A node that knows more peers than this records none: the histories of a large fleet would grow quadratically.
  private static let mostPeers: Int = 100

  private var runners: [Name: [FleetNode]] = [:]
  private var owners: [IPAddress: Name] = [:]

  init(_ nodes: [FleetNode]) {
    for node in nodes {
      for service in node.services { runners[service.name, default: []].append(node) }
      for own in node.profile.addresses { owners[own.address.value] = node.name }
    }
  }

  /// See `NodeChange.addresses`.
  func addressesKnown(to node: FleetNode) -> [String: [String]] {
    var peers: Set<IPAddress> = Set(node.profile.hosts.map(\.address.value))
    for (service, networks) in node.profile.services.flatMap(\.references) {
      for peer in runners[service] ?? [] where peers.count <= Self.mostPeers {
        let theirs: [LinkAddress] = peer.profile.addresses
        peers.formUnion(
          networks.compactMap { name in theirs.first { $0.network.name.value == name }?.address.value })
      }
    }
    var record: [String: [String]] = [:]
    for address in peers.count > Self.mostPeers ? [] : peers.sorted() {
      if let owner = owners[address] { record[owner.description, default: []].append(address.description) }
    }
    record[node.name.description] = node.profile.addresses.map(\.address.value.description)
    return record
  }
}
