internal import Diagnostics
public import FleetModel

/// Addresses that DHCP serves.
public struct BootSubnet: Hashable, Sendable {
  /// The block, IPv4.
  public var block: AddressBlock
  /// The router.
  public var gateway: IPAddress?
  /// Resolvers, in order.
  public var dns: [IPAddress]
  /// The fleet that says so. Roots of the first format do not know it.
  public var fleet: Name?
}

extension BootSubnet {
  /// The IPv4 networks that a node's cards are on.
  public static func all(of node: Node) -> [BootSubnet] {
    let networks = Set(node.cards.compactMap(\.network))
    return node.addresses.map(\.network).filter { networks.contains($0.name.value) }.compactMap {
      BootSubnet($0, of: node.fleet)
    }
  }

  /// `nil` for a network without an IPv4 block.
  init?(_ network: Network, of fleet: Name) {
    guard let block = network.block?.value, block.base.width == 32 else { return nil }
    self.init(
      block: block, gateway: network.defaultRouter, dns: network.dns.map(\.value).filter { $0.width == 32 },
      fleet: fleet)
  }
}

extension BootPlan {
  /// Puts each in the place of what its fleet has said of that block, and drops those that no machine needs.
  mutating func put(subnets published: [BootSubnet]) {
    subnets.removeAll { old in published.contains { $0.block == old.block && $0.fleet == old.fleet } }
    let all: [BootSubnet] = (subnets + published).sorted {
      ("\($0.block)", $0.fleet?.description ?? "") < ("\($1.block)", $1.fleet?.description ?? "")
    }
    subnets = all.filter { subnet in
      let fleets: [Name] = all.filter { $0.block == subnet.block }.compactMap(\.fleet)
      let isUsed: Bool = machines.contains { machine in
        (machine.fleet == subnet.fleet || subnet.fleet == nil && !fleets.contains(machine.fleet))
          && machine.cards.contains { $0.address.map(subnet.block.contains) == true }
      }
      return isUsed || subnet.fleet == fleets.first && discovery.contains { $0.isInside(subnet) }
    }
  }
}
