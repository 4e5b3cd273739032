import SystemdUnits

/// IP addresses as inet_pton(3) reads them.
public enum AddressText {
  /// A word of IPAddressAllow= (systemd.resource-control(5)).
  static func isPrefix(_ word: Substring) -> Bool {
    if ["any", "link-local", "multicast"].contains(word) || ValueReading.isLocalHostName(word) {
      return true
    }
    let parts: [Substring] = word.split(separator: "/", omittingEmptySubsequences: false)
    guard parts.count <= 2, let bits = bits(of: parts[0]) else { return false }
    return parts.dropFirst().allSatisfy { UInt8($0).map { Int($0) <= bits } == true }
  }

  /// Returns whether a socket's `ADDRESS:PORT` or `[ADDRESS]:PORT` has an invalid address, or a `%` without an interface.
  static func isInvalidEndpoint(_ text: String) -> Bool {
    guard let colon = text.lastIndex(of: ":"), let first = text.first, first == "[" || first.isNumber else {
      return false
    }
    let host = text[..<colon]
    return text.hasSuffix("%") || !(first == "[" ? isIPv6(host.dropFirst().dropLast()) : isIPv4(host))
  }

  /// 32 or 128; `nil` for what is not an address.
  public static func bits(of text: Substring) -> Int? { isIPv4(text) ? 32 : isIPv6(text) ? 128 : nil }

  private static func isIPv4(_ text: Substring) -> Bool {
    let parts: [Substring] = text.split(separator: ".", omittingEmptySubsequences: false)
    return parts.count == 4 && parts.allSatisfy { UInt8($0).map { String($0)[...] } == $0 }
  }

  private static func isIPv6(_ text: Substring) -> Bool {
    let halves: [Substring] = text.split(separator: "::", omittingEmptySubsequences: false)
    var groups: [Substring] = halves.filter { !$0.isEmpty }.flatMap {
      $0.split(separator: ":", omittingEmptySubsequences: false)
    }
    if let last = groups.last, isIPv4(last) { groups = groups.dropLast() + ["0", "0"] }
    return (halves.count == 1 ? groups.count == 8 : halves.count == 2 && groups.count < 8)
      && groups.allSatisfy { (1...4).contains($0.count) && $0.allSatisfy(\.isHexDigit) }
  }
}
