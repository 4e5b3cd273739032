public import FleetModel

/// Addresses that DHCP lends to machines without a profile.
public enum DiscoveryRange: Hashable, Sendable, CustomStringConvertible {
  case addresses(ClosedRange<UInt32>)
  /// Those of another DHCP server.
  case any

  /// Reads `FIRST-LAST` or `any`.
  public init?(_ text: String) {
    let ends = text.split(separator: "-", omittingEmptySubsequences: false).map { IPAddress(String($0)) }
    if text == "any" {
      self = .any
    } else if ends.count == 2, case .v4(let first) = ends[0], case .v4(let last) = ends[1], first <= last {
      self = .addresses(first...last)
    } else {
      return nil
    }
  }

  var ends: [IPAddress] {
    if case .addresses(let range) = self { [.v4(range.lowerBound), .v4(range.upperBound)] } else { [] }
  }

  public var description: String { self == .any ? "any" : ends.map { "\($0)" }.joined(separator: "-") }

  func isInside(_ subnet: BootSubnet) -> Bool { self != .any && ends.allSatisfy(subnet.block.contains) }
}

extension BootPlan {
  /// The machine whose kernel and base image unknown machines boot: the one with the most drivers.
  var discoverer: BootMachine? {
    guard !discovery.isEmpty else { return nil }
    return machines.filter { $0.kernelVersion != nil }.max {
      $0.initrds.first?.file.size ?? 0 < $1.initrds.first?.file.size ?? 0
    }
  }

  /// Serves the networks that the ranges are in, also those of a new rack, which have no machine yet.
  public mutating func addDiscoverySubnets(of networks: [Network]) {
    for range in discovery where !subnets.contains(where: range.isInside) {
      let sorted = networks.sorted { $0.name.value < $1.name.value }
      if let subnet = sorted.lazy.compactMap(BootSubnet.init).first(where: range.isInside) {
        subnets.append(subnet)
      }
    }
  }

  /// Why the ranges for unknown machines cannot be served.
  ///
  /// - Parameter others: Addresses of nodes that may not be published.
  public func discoveryFaults(taken others: [IPAddress]) -> [String] {
    discovery.compactMap { range in
      guard (range == .any) == isProxy else {
        return isProxy
          ? "with --dhcp proxy, another server assigns the addresses, not \(range)"
          : "--discover any needs --dhcp proxy"
      }
      guard range != .any else { return nil }
      guard let subnet = subnets.first(where: range.isInside) else {
        return "\(range) is not inside one network of the fleets"
      }
      let taken =
        [subnet.block.base, subnet.block.broadcast, subnet.gateway, server.flatMap(IPAddress.init)]
        + machines.flatMap { $0.cards.map(\.address) }
      return (taken.compactMap(\.self) + subnet.dns + others).first(
        where: (range.ends[0]...range.ends[1]).contains
      )
      .map {
        "\(range) contains \($0), which is in use"
      }
    }
  }
}
