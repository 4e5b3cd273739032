internal import Encodings

/// An Ethernet address, 48 bits.
public struct MACAddress: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// The six bytes, first byte most significant.
  public let bits: UInt64

  /// Reads `52:54:00:00:01:01`, `52-54-00-00-01-01`, `5254.0000.0101` and `525400000101`, in capitals or not.
  public init?(_ text: String) {
    let separators: [(UInt8, size: Int)] = [
      (UInt8(ascii: ":"), 2), (UInt8(ascii: "-"), 2), (UInt8(ascii: "."), 4),
    ]
    let separator = separators.first { text.utf8.contains($0.0) }
    let groups = text.utf8.split(omittingEmptySubsequences: false) { $0 == separator?.0 }
    guard groups.allSatisfy({ $0.count == separator?.size ?? 12 }) else { return nil }
    let digits = groups.joined()
    guard digits.count == 12, digits.allSatisfy(\.isHexDigit),
      let bits = UInt64(String(decoding: Array(digits), as: UTF8.self), radix: 16)
    else { return nil }
    self.bits = bits
  }

  /// Lower case, with colons.
  public var description: String { text(separator: ":") }

  /// Lower case, with hyphens: iPXE's `${mac:hexhyp}`, as file names carry it.
  public var hyphenated: String { text(separator: "-") }

  /// Whether it names one interface: the group bit is clear.
  public var isUnicast: Bool { bits >> 40 & 1 == 0 }

  private func text(separator: String) -> String {
    (0..<6).map { Hexadecimal.text([UInt8(truncatingIfNeeded: bits >> (40 - 8 * UInt64($0)))]) }
      .joined(separator: separator)
  }

  public static func < (left: MACAddress, right: MACAddress) -> Bool { left.bits < right.bits }
}

/// An IPv4 or IPv6 address.
public enum IPAddress: Hashable, Comparable, Sendable {
  /// 32 bits, network order.
  case v4(UInt32)
  /// 128 bits, network order, in halves.
  case v6(high: UInt64, low: UInt64)

  /// How many bits the family has.
  public var width: Int {
    switch self {
    case .v4: 32
    case .v6: 128
    }
  }

  public static func < (left: IPAddress, right: IPAddress) -> Bool {
    switch (left, right) {
    case (.v4(let one), .v4(let other)): one < other
    case (.v4, .v6): true
    case (.v6, .v4): false
    case (.v6(let high, let low), .v6(let otherHigh, let otherLow)):
      (high, low) < (otherHigh, otherLow)
    }
  }
}

/// A block of addresses, `192.168.100.0/24`.
public struct AddressBlock: Hashable, Sendable, CustomStringConvertible {
  /// The first address: all host bits are zero.
  public let base: IPAddress
  /// Length of the prefix in bits.
  public let prefix: Int

  /// Reads `ADDRESS/PREFIX`; `nil` when it is none or when host bits are set.
  public init?(_ text: String) {
    let parts = text.split(separator: "/", omittingEmptySubsequences: false)
    guard parts.count == 2, let base = IPAddress(String(parts[0])), parts[1].utf8.count <= 3,
      parts[1].utf8.allSatisfy({ (48...57).contains($0) }), let prefix = Int(parts[1]),
      prefix <= base.width, base.masked(to: prefix) == base
    else { return nil }
    self.base = base
    self.prefix = prefix
  }

  /// The block of one address.
  public init(only address: IPAddress) { (base, prefix) = (address, address.width) }

  /// Makes the block of this length that has an address.
  init(containing address: IPAddress, prefix: Int) {
    (base, self.prefix) = (address.masked(to: prefix), prefix)
  }

  /// Whether an address lies in the block.
  public func contains(_ address: IPAddress) -> Bool {
    address.width == base.width && address.masked(to: prefix) == base
  }

  /// Returns whether all of another block lies in this one.
  public func covers(_ other: AddressBlock) -> Bool { prefix <= other.prefix && contains(other.base) }

  /// The last address of an IPv4 block; `nil` where there is no broadcast (IPv6, /31, /32).
  public var broadcast: IPAddress? {
    guard case .v4(let bits) = base, prefix <= 30 else { return nil }
    return .v4(bits | UInt32.max >> UInt32(prefix))
  }

  /// `ADDRESS/PREFIX`.
  public var description: String { "\(base)/\(prefix)" }

  /// The same, without the prefix if the block has one address.
  public var shortDescription: String { prefix == base.width ? base.description : description }
}

extension IPAddress {
  /// The address with all bits behind the prefix cleared.
  public func masked(to prefix: Int) -> IPAddress {
    switch self {
    case .v4(let bits):
      return .v4(prefix <= 0 ? 0 : bits & ~(prefix >= 32 ? 0 : UInt32.max >> UInt32(prefix)))
    case .v6(let high, let low):
      let highMask = prefix >= 64 ? UInt64.max : prefix <= 0 ? 0 : ~(UInt64.max >> UInt64(prefix))
      let rest = prefix - 64
      let lowMask = rest >= 64 ? UInt64.max : rest <= 0 ? 0 : ~(UInt64.max >> UInt64(rest))
      return .v6(high: high & highMask, low: low & lowMask)
    }
  }

  /// Whether it is valid on one link alone: neighbours reach it without a route (RFC 4291, RFC 3927).
  public var isLinkLocal: Bool { Self.linkLocal.contains { $0.contains(self) } }

  private static let linkLocal = ["169.254.0.0/16", "fe80::/10"].compactMap(AddressBlock.init)

  /// Whether the internet does not route it (RFC 1918, RFC 6598, RFC 4193).
  public var isPrivate: Bool { Self.privateBlocks.contains { $0.contains(self) } }

  private static let privateBlocks: [AddressBlock] = [
    "10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "fc00::/7",
  ].compactMap(AddressBlock.init)

  /// Whether it is reserved for documentation (RFC 5737, RFC 3849): never a machine's own.
  public var isDocumentation: Bool {
    Self.documentation.contains { $0.contains(self) }
  }

  private static let documentation = [
    "192.0.2.0/24", "198.51.100.0/24", "203.0.113.0/24", "2001:db8::/32",
  ].compactMap(AddressBlock.init)
}

/// How an interface gets an address that no profile gives.
public enum AddressMethod: String, CaseIterable, Sendable {
  /// A DHCP server gives it: DHCPv4, or DHCPv6 in a network of IPv6.
  case dhcp
  /// The node makes it of the router's prefix (RFC 4862).
  case slaac

  /// How many bits an address has that it gives in a network.
  public func width(in network: Network?) -> Int {
    self == .slaac ? 128 : network?.block?.value.base.width ?? 32
  }
}

/// What a profile says of a node's address in a network.
public enum NodeAddress: Hashable, Sendable {
  /// This one; its prefix where it has one of its own.
  case fixed(IPAddress, prefix: Int?)
  /// One that something else gives.
  case automatic(AddressMethod)

  /// Reads `192.168.100.11`, `192.168.100.11/24`, `dhcp` or `slaac`.
  public init?(_ text: String) {
    if let method = AddressMethod(rawValue: text) {
      self = .automatic(method)
      return
    }
    let parts = text.split(separator: "/", omittingEmptySubsequences: false)
    guard parts.count <= 2, let address = IPAddress(String(parts[0])) else { return nil }
    guard parts.count == 2 else {
      self = .fixed(address, prefix: nil)
      return
    }
    guard (1...3).contains(parts[1].utf8.count), parts[1].utf8.allSatisfy({ (48...57).contains($0) }),
      let prefix = Int(parts[1]), (1...address.width).contains(prefix)
    else { return nil }
    self = .fixed(address, prefix: prefix)
  }
}

extension UInt8 {
  fileprivate var isHexDigit: Bool {
    (48...57).contains(self) || (65...70).contains(self) || (97...102).contains(self)
  }
}
