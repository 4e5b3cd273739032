internal import FleetModel

/// A `dhcp-range` of dnsmasq: a network in which it answers.
struct DHCPRange: Sendable {
  enum Kind: Sendable {
    /// Only cards with a fixed address get an answer.
    case fixed
    /// Other cards get an address too.
    case pool
    /// Another server gives the addresses.
    case proxy
  }

  let kind: Kind
  private let start: IPAddress
  private let prefix: Int

  /// Reads the words after the range's tag: an address, the mode or last address, and optionally a netmask.
  init?(words: [String]) {
    guard words.count >= 2, let start = IPAddress(words[0]), start.width == 32 else { return nil }
    self.start = start
    kind = words[1] == "static" ? .fixed : words[1] == "proxy" ? .proxy : .pool
    if case .v4(let mask) = words.dropFirst(2).first.flatMap(IPAddress.init) {
      prefix = mask.nonzeroBitCount
    } else {
      prefix = 32
    }
  }

  /// Returns whether an address is in the range's network.
  func covers(_ address: IPAddress) -> Bool { address.masked(to: prefix) == start.masked(to: prefix) }
}
