extension ValueReading {
  private static let ports: ClosedRange<Int128> = 1...65_535
  private static let unsigned32: ClosedRange<Int128> = 0...Int128(UInt32.max)

  /// Returns whether a text is an IP address with an optional prefix length, or a name for some addresses.
  static func isAddressPrefix(_ text: Substring) -> Bool {
    if ["any", "link-local", "multicast"].contains(text) || isLocalHostName(text) { return true }
    let (address, length) = text.splitOnce(at: "/")
    guard let bits = AddressText.bits(of: address) else { return false }
    return length.map { isInteger($0, in: 0...Int128(bits)) } ?? true
  }

  /// Returns whether a text is the path or the `@NAME` of a Unix socket, and fits into a socket address.
  static func isUnixSocketAddress(_ text: Substring) -> Bool {
    (text.first == "/" || text.first == "@") && (2...107).contains(text.utf8.count)
  }

  /// Returns whether a text is a port, `ADDRESS:PORT` or `[ADDRESS]:PORT`. An address may end with `%INTERFACE`.
  static func isInternetSocketAddress(_ text: Substring) -> Bool {
    let (endpoint, interface) = text.splitOnce(at: "%")
    guard let colon = endpoint.lastIndex(of: ":") else { return isInteger(text, in: ports) }
    guard interface != "", isInteger(endpoint[colon...].dropFirst(), in: ports) else { return false }
    let host = endpoint[..<colon]
    guard host.first == "[", host.last == "]" else { return AddressText.bits(of: host) == 32 }
    return AddressText.bits(of: host.dropFirst().dropLast()) == 128
  }

  /// Returns whether a text is `SCHEME:CID:PORT`, the address of a virtual machine. The CID may be empty.
  static func isVirtualSocketAddress(_ text: Substring, schemes: [Substring]) -> Bool {
    let parts = text.fields(separatedBy: ":")
    guard parts.count == 3, schemes.contains(parts[0]) else { return false }
    let isNamed = ["", "any", "hypervisor", "local", "host"].contains(parts[1])
    return (isNamed || isInteger(parts[1], in: unsigned32)) && isInteger(parts[2], in: unsigned32)
  }

  /// Returns whether a text is a netlink family, optionally followed by a multicast group.
  static func isNetlinkAddress(_ text: Substring) -> Bool {
    let words = text.words
    guard let family = words.first, words.count <= 2 else { return false }
    let isFamily = KnownNames.netlinkFamilies.contains(family) || isInteger(family, in: 0...Int128(Int32.max))
    return isFamily && words.dropFirst().allSatisfy { isInteger($0, in: unsigned32) }
  }

  /// Returns whether a text is `FAMILY:PROTOCOL:PORTS`, of which any part may be left out.
  static func isBindRule(_ text: Substring, lowestPort: Int128) -> Bool {
    var parts = text.fields(separatedBy: ":")[...]
    if parts.first == "ipv4" || parts.first == "ipv6" { parts.removeFirst() }
    if let name = parts.first?.lowercased(), name == "tcp" || name == "udp" { parts.removeFirst() }
    guard let range = parts.first else { return true }
    return parts.count == 1 && (range == "any" || isIntegerRange(range, in: lowestPort...ports.upperBound))
  }
}
