internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Resolves the links of a node, and its addresses that belong to no link.
struct LinkResolution {
  /// The fleet's networks, by name.
  let networks: [Name: Network]

  /// Returns the links of a node in the order of its profile, with their addresses and MTUs.
  func resolveLinks(of node: ComposedNode) -> [Link] {
    let isShortForm = !node.tree.contains(NodeKeys.links)
    let links = node.linkNodes.compactMap { name, tree in
      var link = resolveLink(named: name, from: tree)
      if case .unmanaged = link.kind, node.isNixOS, link.addresses.isEmpty, !link.automatic.isEmpty {
        link.kind = .wired
      }
      guard isShortForm, networks[name.value]?.isManaged == false else { return link }
      // The one link of a node without `links` is named after its first managed network.
      if link.networks.isEmpty, case .unmanaged = link.kind { return nil }
      let managed = tree.namedEntries(in: LinkKeys.addresses).first {
        networks[$0.name.value]?.isManaged == true
      }
      link.name = managed?.name ?? name
      return link
    }
    return LinkSizes.completed(links)
  }

  /// Returns the addresses that a node has in networks with `managed: false`.
  func resolveUnmanagedAddresses(of entry: NodeEntry) -> [LinkAddress] {
    entry.addresses.compactMap { item in
      guard let network = networks[item.network], !network.isManaged else { return nil }
      return LinkAddress(network: network, address: item.address, ownPrefix: item.prefix.map(Int.init))
    }
  }

  /// Returns a link with its addresses in managed networks. Its MTU defaults to the smallest of those networks.
  private func resolveLink(named name: Sourced<Name>, from tree: YAMLNode) -> Link {
    var fixed: [LinkAddress] = []
    var automatic: [Link.AutomaticAddress] = []
    for (networkName, address) in tree.nodeAddresses {
      guard let network = networks[networkName.value], network.isManaged else { continue }
      switch address.value {
      case .fixed(let value, let prefix):
        fixed.append(
          LinkAddress(network: network, address: Sourced(value, address.origin), ownPrefix: prefix))
      case .automatic(let method):
        automatic.append(Link.AutomaticAddress(network: network, method: Sourced(method, address.origin)))
      }
    }
    let networkMTUs = fixed.compactMap(\.network.mtu) + automatic.compactMap(\.network.mtu)
    let mtu = tree[LinkKeys.mtu] ?? networkMTUs.min { $0.value < $1.value }
    var link = Link(name: name, kind: decodeKind(ofLink: tree), addresses: fixed, mtu: mtu)
    link.automatic = automatic
    return link
  }

  /// Returns whether a link is an interface, a bond, a VLAN or a bridge, together with what it is made of.
  private func decodeKind(ofLink tree: YAMLNode) -> Link.Kind {
    if let mac = tree[LinkKeys.mac] {
      .ethernet(mac)
    } else if let name = tree[LinkKeys.interface] {
      .named(name)
    } else if tree.contains(LinkKeys.bond) {
      .bond(members: tree[LinkKeys.bond], mode: tree[LinkKeys.mode] ?? LinkKeys.defaultMode)
    } else if let id = tree[LinkKeys.vlan], let parent = tree[LinkKeys.on] {
      .vlan(id: id, on: parent)
    } else if tree.contains(LinkKeys.bridge) {
      .bridge(members: tree[LinkKeys.bridge])
    } else {
      .unmanaged
    }
  }
}
