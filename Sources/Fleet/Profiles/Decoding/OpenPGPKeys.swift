internal import Encodings

/// Public OpenPGP keys (RFC 9580), as far as it takes to tell that apt gets all of them and nothing else.
enum OpenPGPKeys {
  /// As it follows the file's name.
  enum Flaw: String, Error {
    case other = "is not a public OpenPGP key"
    case damaged = "is an OpenPGP key that is cut off or damaged"
    case secret = "contains a secret OpenPGP key, which every node would get"
  }

  private static let begin: String = "-----BEGIN PGP PUBLIC KEY BLOCK-----"
  private static let end: String = "-----END PGP PUBLIC KEY BLOCK-----"

  /// The lines of the public keys alone. A binary file begins with a public key's packet (4.2).
  static func armoured(_ bytes: [UInt8]) throws(Flaw) -> [String] {
    if let first = bytes.first, [0x98, 0x99, 0x9a, 0xc6].contains(first) {
      try check(packets: bytes)
      let text: [UInt8] = Base64.standard(bytes)
      let lines: [String] = stride(from: 0, to: text.count, by: 64).map {
        String(decoding: text[$0...].prefix(64), as: UTF8.self)
      }
      return [begin, ""] + lines + [end]
    }
    var (lines, block): ([String], [String]) = ([], [])
    for line in bytes.split(separator: 10, omittingEmptySubsequences: false) {
      let text: String = String(
        decoding: line.filter { (32...126).contains($0) }.drop { $0 == 32 }, as: UTF8.self)
      if !block.isEmpty || text.hasPrefix(begin) { block.append(text) }
      guard !block.isEmpty, text.hasPrefix(end) else { continue }
      lines += try checked(block)
      block = []
    }
    guard block.isEmpty else { throw .damaged }
    guard !lines.isEmpty else { throw .other }
    return lines
  }

  /// With the blank line after its headers, which web pages and editors lose.
  private static func checked(_ block: [String]) throws(Flaw) -> [String] {
    let body: ArraySlice<String> = block.dropFirst().dropLast().drop { $0.contains(":") }
    let words: [String] = body.map { $0.filter { $0 != " " } }.filter { !$0.isEmpty }
    // A fifth character would be padding.
    let hasChecksum: Bool = words.last.map { $0.hasPrefix("=") && $0.count == 5 } ?? false
    guard let bytes = Base64.decode(Array(words.dropLast(hasChecksum ? 1 : 0).joined().utf8)),
      !hasChecksum || Base64.decode(Array((words.last ?? "").utf8.dropFirst())) == checksum(of: bytes)
    else { throw .damaged }
    try check(packets: bytes)
    var lines: [String] = block
    if body.first != "" { lines.insert("", at: body.startIndex) }
    return lines
  }

  /// CRC-24 (6.1).
  private static func checksum(of bytes: [UInt8]) -> [UInt8] {
    var sum: Int = 0xB7_04CE
    for byte in bytes {
      sum ^= Int(byte) << 16
      for _ in 0..<8 { sum = sum & 0x80_0000 == 0 ? sum << 1 : sum << 1 ^ 0x186_4CFB }
    }
    return [16, 8, 0].map { UInt8(truncatingIfNeeded: sum >> $0) }
  }

  private static func check(packets bytes: [UInt8]) throws(Flaw) {
    var rest: ArraySlice<UInt8> = bytes[...]
    guard !rest.isEmpty else { throw .damaged }
    while let head = rest.popFirst() {
      guard head & 0x80 != 0 else { throw .damaged }
      let isLegacy: Bool = head & 0x40 == 0
      // Secret keys and subkeys.
      guard ![5, 7].contains(isLegacy ? head >> 2 & 15 : head & 63) else { throw .secret }
      var length: Int = try number(isLegacy ? 1 << Int(head & 3) : 1, &rest)
      if !isLegacy, length >= 192 {
        length = length == 255 ? try number(4, &rest) : (length - 192) << 8 + 192 + (try number(1, &rest))
      }
      guard length <= rest.count else { throw .damaged }
      rest = rest.dropFirst(length)
    }
  }

  private static func number(_ size: Int, _ rest: inout ArraySlice<UInt8>) throws(Flaw) -> Int {
    guard size <= min(4, rest.count) else { throw .damaged }
    defer { rest = rest.dropFirst(size) }
    return rest.prefix(size).reduce(0) { $0 << 8 | Int($1) }
  }
}
