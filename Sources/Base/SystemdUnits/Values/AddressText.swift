/// IP addresses as inet_pton(3) reads them.
public enum AddressText {
  /// Returns the length of an address in bits, or `nil` if the text is not an address.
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
    if let last = groups.last, !text.hasSuffix(":"), isIPv4(last) { groups = groups.dropLast() + ["0", "0"] }
    return (halves.count == 1 ? groups.count == 8 : halves.count == 2 && groups.count < 8)
      && groups.allSatisfy { (1...4).contains($0.count) && $0.allSatisfy(\.isHexDigit) }
  }
}
