internal import Diagnostics
internal import FleetModel

extension Grammar {
  static let portOrRange: ParsedGrammar<PortRange> = ScalarType(
    "a port from 1 to 65535, or a range such as 30000-32767", .integer, range: 1...65535,
    refusal: refusal(ofPortRange:), accepts: { portRange($0) != nil }
  ).withAlternative(pattern: "^[1-9][0-9]{0,4}-[1-9][0-9]{0,4}$").parsed(by: portRange)

  static let portScope: ParsedGrammar<Port.Scope> = ScalarType(
    "local, peers, clients, an address or a prefix", choices: Port.Scope.named.map(\.description),
    isUnique: true, normalize: { Port.Scope($0)?.description ?? $0 }, refusal: refusal(ofPortScope:),
    accepts: { Port.Scope($0) != nil && refusal(ofPortScope: $0) == nil }
  ).withAlternative(pattern: "^([0-9]+(\\.[0-9]+){3}|[0-9A-Fa-f]*:[0-9A-Fa-f:.]+)(/[0-9]{1,3})?$").parsed(
    by: Port.Scope.init)

  /// Reads `80` or `30000-32767`.
  static func portRange(_ text: String) -> PortRange? {
    portBounds(text).flatMap { PortRange(from: $0.first, through: $0.last) }
  }

  private static func portBounds(_ text: String) -> (first: PortNumber, last: PortNumber)? {
    let numbers = text.split(separator: "-", maxSplits: 1, omittingEmptySubsequences: false).map {
      decimal(String($0)).flatMap(PortNumber.init)
    }
    guard let first = numbers[0], let last = numbers[numbers.count - 1] else { return nil }
    return (first, last)
  }

  private static func refusal(ofPortRange text: String) -> ScalarType.Refusal? {
    portBounds(text).map {
      ScalarType.Refusal(cause: "ends before it begins", help: "write \($0.last)-\($0.first)")
    }
  }

  private static func refusal(ofPortScope text: String) -> ScalarType.Refusal? {
    if case .source(let block)? = Port.Scope(text) {
      guard AddressBlock("::ffff:0:0/96")?.covers(block) == true else { return nil }
      return ScalarType.Refusal(
        cause: "is an IPv4-mapped address, which no packet has", help: "write the IPv4 address itself")
    }
    if case .fixed(let address, let prefix?)? = NodeAddress(text) {
      return ScalarType.Refusal(
        cause: "has host bits after its prefix",
        help: "write \(address) for this host, or \(address.masked(to: prefix))/\(prefix) for its network")
    }
    guard text.contains(where: ".:/".contains) else {
      let isMisspelt = Suggestion.nearest(to: text, in: Port.Scope.named.map(\.description)) != nil
      guard Port.Scope(text) == nil, !isMisspelt else { return nil }
      return ScalarType.Refusal(
        cause: "is not local, peers, clients, an address or a prefix",
        help:
          "to admit the hosts of a network, write its `cidr` here, or set the port's `network` and `from: [peers]`"
      )
    }
    return ScalarType.Refusal(
      cause: "is not an address or a prefix",
      help: "write an address such as 198.51.100.7, or a prefix such as 198.51.100.0/24")
  }
}
