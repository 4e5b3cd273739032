/// Reads certificates and keys in the PEM format.
enum PEM {
  /// The DER of the first certificate in a text.
  static func firstCertificate(in text: [UInt8]) -> [UInt8]? { all("CERTIFICATE", text).first }

  /// The DER of every certificate in a text.
  static func certificates(in text: [UInt8]) -> [[UInt8]] { all("CERTIFICATE", text) }

  /// The DER of the first private key that is not encrypted.
  static func firstPrivateKey(in text: [UInt8]) -> [UInt8]? {
    for kind in ["", "EC ", "RSA "] {
      if let key = all(kind + "PRIVATE KEY", text).first { return key }
    }
    return nil
  }

  /// The DER of each `CERTIFICATE` or the like in a text (RFC 7468).
  private static func all(_ label: String, _ text: [UInt8]) -> [[UInt8]] {
    let start = Array("-----BEGIN \(label)-----".utf8)
    var found: [[UInt8]] = []
    var body: [UInt8]?
    for line in text.split(separator: 10) {
      if line.starts(with: start) {
        body = []
      } else if line.first == 45 {
        if let der = body.flatMap({ decode($0) }) { found.append(der) }
        body = nil
      } else {
        body?.append(contentsOf: line.filter { $0 > 32 })
      }
    }
    return found
  }

  static func decode(_ text: [UInt8]) -> [UInt8]? {
    var bytes: [UInt8] = []
    var (bits, count) = (0, 0)
    for character in text {
      let value: Int
      switch character {
      case 65...90: value = Int(character) - 65
      case 97...122: value = Int(character) - 71
      case 48...57: value = Int(character) + 4
      case 43: value = 62
      case 47: value = 63
      case 61: continue
      default: return nil
      }
      bits = (bits << 6 | value) & 0xFFFFF
      count += 6
      if count >= 8 {
        count -= 8
        bytes.append(UInt8(truncatingIfNeeded: bits >> count))
      }
    }
    return bytes
  }
}
