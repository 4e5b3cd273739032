/// The IP addresses that a service on this machine can bind to, according to the kernel's tables.
struct MachineAddresses {
  private static let ipv6ByteCount: Int = 16

  private var ipv4Addresses: Set<String> = ["0.0.0.0"]
  private var ipv6Addresses: [[UInt8]] = [.init(repeating: 0, count: ipv6ByteCount)]

  /// Parses the contents of /proc/net/fib_trie (`routes`) and /proc/net/if_inet6 (`interfaces`).
  init(routes: [UInt8], interfaces: [UInt8]) {
    addIPv4Addresses(fromRoutes: routes)
    addIPv6Addresses(fromInterfaces: interfaces)
  }

  /// Returns whether an address belongs to this machine. An IPv6 address may be abbreviated.
  func contains(_ address: String) -> Bool {
    if ipv4Addresses.contains(address) { return true }
    guard let bytes = Self.parseIPv6(address) else { return false }
    return ipv6Addresses.contains(bytes)
  }

  /// Returns the 16 bytes of an IPv6 address (RFC 4291, 2.2), or `nil` if it is invalid or has a dotted IPv4 part.
  static func parseIPv6(_ text: String) -> [UInt8]? {
    let bytes = Array(text.utf8)
    let gap = bytes.indices.dropLast().first { bytes[$0] == ASCII.colon && bytes[$0 + 1] == ASCII.colon }
    guard let gap else {
      let address = parseGroups(bytes[...])
      return address?.count == ipv6ByteCount ? address : nil
    }
    guard let head = parseGroups(bytes[..<gap]), let tail = parseGroups(bytes[(gap + 2)...]),
      head.count + tail.count < ipv6ByteCount
    else { return nil }
    return head + [UInt8](repeating: 0, count: ipv6ByteCount - head.count - tail.count) + tail
  }

  /// Returns two bytes for each hexadecimal group between colons, or `nil` if the text is not part of an IPv6 address.
  private static func parseGroups(_ text: ArraySlice<UInt8>) -> [UInt8]? {
    guard !text.isEmpty else { return [] }
    var bytes: [UInt8] = []
    for group in text.split(separator: ASCII.colon, omittingEmptySubsequences: false) {
      guard (1...4).contains(group.count), bytes.count < ipv6ByteCount,
        let number = UInt16(String(decoding: group, as: UTF8.self), radix: 16)
      else { return nil }
      bytes += [UInt8(number >> 8), UInt8(number & 0xff)]
    }
    return bytes
  }

  /// Adds the address of each line `|-- ADDRESS` that is followed by `/32 host LOCAL`.
  private mutating func addIPv4Addresses(fromRoutes routes: [UInt8]) {
    var currentAddress: String?
    for line in routes.split(separator: ASCII.newline) {
      let fields = line.split(separator: ASCII.space)
      if fields.count == 2, fields[0].elementsEqual("|--".utf8) {
        currentAddress = String(decoding: fields[1], as: UTF8.self)
      } else if let currentAddress, fields.count == 3, fields[0].elementsEqual("/32".utf8),
        fields[2].elementsEqual("LOCAL".utf8)
      {
        ipv4Addresses.insert(currentAddress)
      }
    }
  }

  /// Adds the address that begins each line as 32 hexadecimal digits.
  private mutating func addIPv6Addresses(fromInterfaces interfaces: [UInt8]) {
    for line in interfaces.split(separator: ASCII.newline) {
      let digits = line.prefix { $0 != ASCII.space }
      guard digits.count == 2 * Self.ipv6ByteCount else { continue }
      let bytes = stride(from: digits.startIndex, to: digits.endIndex, by: 2).compactMap { index in
        UInt8(String(decoding: digits[index..<(index + 2)], as: UTF8.self), radix: 16)
      }
      if bytes.count == Self.ipv6ByteCount { ipv6Addresses.append(bytes) }
    }
  }
}
