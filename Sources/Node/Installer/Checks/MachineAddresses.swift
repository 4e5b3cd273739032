/// The addresses of this machine, as the kernel's tables have them.
struct MachineAddresses {
  private var known: Set<String> = ["0.0.0.0"]
  private var groups = [[UInt8](repeating: 0, count: 16)]

  /// `routes`: /proc/net/fib_trie, in which `|-- ADDRESS` stands above `/32 host LOCAL`. `interfaces`:
  /// /proc/net/if_inet6, in which 32 hexadecimal digits begin each line.
  init(routes: [UInt8], interfaces: [UInt8]) {
    var last: String?
    for line in routes.split(separator: 10) {
      let words = line.split(separator: 32)
      if words.count == 2, words[0].elementsEqual("|--".utf8) {
        last = String(decoding: words[1], as: UTF8.self)
      } else if let address = last, words.count == 3, words[0].elementsEqual("/32".utf8),
        words[2].elementsEqual("LOCAL".utf8)
      {
        known.insert(address)
      }
    }
    for line in interfaces.split(separator: 10) {
      let digits = line.prefix { $0 != 32 }
      guard digits.count == 32 else { continue }
      let bytes = stride(from: digits.startIndex, to: digits.endIndex, by: 2).compactMap {
        UInt8(String(decoding: digits[$0..<($0 + 2)], as: UTF8.self), radix: 16)
      }
      if bytes.count == 16 { groups.append(bytes) }
    }
  }

  /// Whether an address, in any of the ways that it can be written in, is this machine's.
  func contains(_ address: String) -> Bool {
    known.contains(address) || Self.parseIPv6(address).map { groups.contains($0) } ?? false
  }

  /// The 16 bytes of an address of IPv6 (RFC 4291, 2.2), without an IPv4 address in it.
  static func parseIPv6(_ text: String) -> [UInt8]? {
    let bytes = Array(text.utf8)
    let gap = bytes.indices.dropLast().first { bytes[$0] == 58 && bytes[$0 + 1] == 58 }
    guard let gap else { return numbers(bytes[...]).flatMap { $0.count == 16 ? $0 : nil } }
    guard let head = numbers(bytes[..<gap]), let tail = numbers(bytes[(gap + 2)...]),
      head.count + tail.count < 16
    else { return nil }
    return head + [UInt8](repeating: 0, count: 16 - head.count - tail.count) + tail
  }

  private static func numbers(_ text: ArraySlice<UInt8>) -> [UInt8]? {
    guard !text.isEmpty else { return [] }
    var bytes: [UInt8] = []
    for part in text.split(separator: 58, omittingEmptySubsequences: false) {
      guard (1...4).contains(part.count), bytes.count < 16,
        let number = UInt16(String(decoding: part, as: UTF8.self), radix: 16)
      else { return nil }
      bytes += [UInt8(number >> 8), UInt8(number & 255)]
    }
    return bytes
  }
}
