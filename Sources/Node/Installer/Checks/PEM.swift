/// Reads certificates and keys in the PEM format (RFC 7468).
enum PEM {
  /// Returns the DER encoding of the first certificate in a text.
  static func firstCertificate(in text: [UInt8]) -> [UInt8]? { certificates(in: text).first }

  /// Returns the DER encoding of every certificate in a text.
  static func certificates(in text: [UInt8]) -> [[UInt8]] { decodeBlocks(labelled: "CERTIFICATE", in: text) }

  /// Returns the DER encoding of the first unencrypted private key in a text.
  static func firstPrivateKey(in text: [UInt8]) -> [UInt8]? {
    for prefix in ["", "EC ", "RSA "] {
      if let key = decodeBlocks(labelled: prefix + "PRIVATE KEY", in: text).first { return key }
    }
    return nil
  }

  /// Returns the decoded content of each valid block with a label, such as `CERTIFICATE`.
  private static func decodeBlocks(labelled label: String, in text: [UInt8]) -> [[UInt8]] {
    let header = Array("-----BEGIN \(label)-----".utf8)
    var blocks: [[UInt8]] = []
    var body: [UInt8]?
    for line in text.split(separator: ASCII.newline) {
      if line.starts(with: header) {
        body = []
      } else if line.first == ASCII.hyphen {
        if let body, let der = decodeBase64(body) { blocks.append(der) }
        body = nil
      } else {
        body?.append(contentsOf: line.filter { $0 > ASCII.space })
      }
    }
    return blocks
  }

  /// Decodes Base64 and ignores its padding. Returns `nil` if the text has any other character.
  private static func decodeBase64(_ text: [UInt8]) -> [UInt8]? {
    var bytes: [UInt8] = []
    var bits = 0
    var bitCount = 0
    for digit in text where digit != UInt8(ascii: "=") {
      guard let value = value(ofBase64Digit: digit) else { return nil }
      bits = (bits << 6 | Int(value)) & 0xFFFFF
      bitCount += 6
      if bitCount >= 8 {
        bitCount -= 8
        bytes.append(UInt8(truncatingIfNeeded: bits >> bitCount))
      }
    }
    return bytes
  }

  private static func value(ofBase64Digit digit: UInt8) -> UInt8? {
    switch digit {
    case UInt8(ascii: "A")...UInt8(ascii: "Z"): digit - UInt8(ascii: "A")
    case UInt8(ascii: "a")...UInt8(ascii: "z"): digit - UInt8(ascii: "a") + 26
    case UInt8(ascii: "0")...UInt8(ascii: "9"): digit - UInt8(ascii: "0") + 52
    case UInt8(ascii: "+"): 62
    case ASCII.slash: 63
    default: nil
    }
  }
}
