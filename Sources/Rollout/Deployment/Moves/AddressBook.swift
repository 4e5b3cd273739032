internal import FleetAccess
internal import FleetModel

/// Finds the addresses of the fleet's nodes that a node's release contains.
struct AddressBook {
  /// The maximum number of peer addresses that a node records. A node with more records none, because the
  /// histories of a large fleet would grow quadratically.
  private static let peerLimit: Int = 100

  private var nodesByService: [Name: [FleetNode]] = [:]
  private var ownersByAddress: [IPAddress: Name] = [:]

  init(_ nodes: [FleetNode]) {
    for node in nodes {
      for service in node.services { nodesByService[service.name, default: []].append(node) }
      for link in node.profile.allAddresses { ownersByAddress[link.address.value] = node.name }
    }
  }

  /// Returns a node's own addresses and those of its peers, by node name, as `NodeChange.addresses` stores
  /// them.
  func addressesKnown(to node: FleetNode) -> [String: [String]] {
    var addresses: [String: [String]] = [:]
    for address in peerAddresses(of: node) {
      guard let owner = ownersByAddress[address] else { continue }
      addresses[owner.description, default: []].append(address.description)
    }
    addresses[node.name.description] = node.profile.allAddresses.map(\.address.value.description)
    return addresses
  }

  /// Returns the sorted addresses in a node's host entries and service references, or none if they exceed
  /// `peerLimit`.
  private func peerAddresses(of node: FleetNode) -> [IPAddress] {
    var addresses = Set(node.profile.hosts.map(\.address.value))
    for (service, networks) in node.profile.services.flatMap(\.references) {
      for peer in nodesByService[service] ?? [] where addresses.count <= Self.peerLimit {
        let links = peer.profile.allAddresses
        addresses.formUnion(
          networks.compactMap { network in links.first { $0.network.name.value == network }?.address.value })
      }
    }
    return addresses.count > Self.peerLimit ? [] : addresses.sorted()
  }
}
