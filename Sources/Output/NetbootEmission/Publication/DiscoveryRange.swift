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

  public func isInside(_ subnet: BootSubnet) -> Bool {
    self != .any && ends.allSatisfy(subnet.block.contains)
  }

  public func contains(_ address: IPAddress) -> Bool { self != .any && (ends[0]...ends[1]).contains(address) }
}

extension BootPlan {
  /// What unknown machines boot: of all built-in images, the one with the most drivers.
  var imageOfUnknown: DiscoveryImage? {
    guard !discovery.isEmpty else { return nil }
    let images: [DiscoveryImage?] = machines.filter { $0.kernelVersion != nil }.map { machine in
      machine.initrds.first.map { DiscoveryImage(kernel: machine.kernel, base: $0.file) }
    }
    return (images + [discoveryImage]).compactMap { $0 }.max { $0.base.size < $1.base.size }
  }

  /// Why the ranges for unknown machines cannot be served.
  ///
  /// - Parameter others: Addresses of nodes that may not be published.
  func discoveryFaults(taken others: [IPAddress]) -> [String] {
    discovery.compactMap { range in
      guard dhcp != .external else { return "with --dhcp external, only the published cards get a boot file" }
      guard (range == .any) == (dhcp != .own) else {
        return dhcp != .own
          ? "with --dhcp \(dhcp.rawValue), another server assigns the addresses, not \(range)"
          : "--discover any needs --dhcp proxy or --dhcp none"
      }
      guard range != .any else { return nil }
      guard let subnet = subnets.first(where: range.isInside) else {
        return "\(range) is not inside one network of the fleets"
      }
      let taken =
        [subnet.block.base, subnet.block.broadcast, subnet.gateway, server.flatMap(IPAddress.init)]
        + machines.flatMap { $0.cards.map(\.address) }
      return (taken.compactMap(\.self) + subnet.dns + interfaces + others).first(where: range.contains).map {
        "\(range) contains \($0), which is in use"
      }
    }
  }
}
