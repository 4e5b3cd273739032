internal import Encodings
public import Host

/// Keys and certificates as editors, browsers and other systems save them.
public enum KeyText {
  /// A text without a byte order mark, in ASCII; what is no such text is returned as it is.
  public static func plain(_ bytes: [UInt8]) -> [UInt8] {
    if bytes.hasByteOrderMark { return bytes.removingByteOrderMark() }
    guard bytes.count > 1, bytes.count % 2 == 0 else { return bytes }
    // UTF-16, with its mark or as a text that begins with a character of ASCII.
    let isMarked = bytes.starts(with: [0xff, 0xfe]) || bytes.starts(with: [0xfe, 0xff])
    let isBig = isMarked ? bytes[0] == 0xfe : bytes[0] == 0
    let pairs = stride(from: isMarked ? 2 : 0, to: bytes.count, by: 2).map { (bytes[$0], bytes[$0 + 1]) }
    guard pairs.allSatisfy({ (isBig ? $0.0 : $0.1) == 0 && (isBig ? $0.1 : $0.0) != 0 }) else { return bytes }
    return pairs.map { isBig ? $0.1 : $0.0 }
  }

  /// The words of each line that has any.
  public static func lines(_ bytes: [UInt8]) -> [[String]] {
    plain(bytes).split { $0 == 10 || $0 == 13 }.map { line in
      line.split { $0 == 32 || $0 == 9 }.map { String(decoding: $0, as: UTF8.self) }
    }.filter { !$0.isEmpty }
  }

  /// Whether git has left both sides of a merge in a file.
  public static func hasConflict(_ bytes: [UInt8]) -> Bool {
    bytes.split(separator: 10).contains { $0.starts(with: "<<<<<<<".utf8) || $0.starts(with: ">>>>>>>".utf8) }
  }

  /// Whether a text has a private key of PEM, OpenSSH or age.
  public static func hasPrivateKey(_ bytes: [UInt8]) -> Bool {
    ["PRIVATE KEY-----", "AGE-SECRET-KEY-", "AGE-PLUGIN-"].contains { plain(bytes).contains(Array($0.utf8)) }
  }

  /// Whether a word that was given for a file may be a key or a password instead, which no message may repeat.
  public static func mayBeValue(_ word: String) -> Bool {
    let runs = word.utf8.split { "./".utf8.contains($0) }
    return word.utf8.count > 200 || word.utf8.contains { $0 < 32 } || hasPrivateKey(Array(word.utf8))
      || runs.contains { $0.count >= 40 } || !word.contains(".") && !word.hasPrefix("/")
  }

  /// Reads a file or a pipe that a user has named; an error does not repeat what may be a value.
  ///
  /// - Parameter origin: The option or variable that names it.
  public static func read(_ path: String, namedBy origin: String, limit: Int) throws(HostError) -> [UInt8] {
    do throws(HostError) { return try HostFile.readStream(path, limit: limit) } catch {
      guard mayBeValue(path), (try? HostFile.status(path)) == nil else { throw error }
      throw HostError(operation: error.operation, path: "the file that \(origin) names", errno: error.errno)
    }
  }

  /// A certificate as nodes read it: PEM. One that is PEM already keeps its bytes.
  public static func certificate(_ bytes: [UInt8]) -> [UInt8] {
    let text = plain(bytes)
    // DER begins with a sequence whose length takes two bytes.
    guard text.starts(with: [0x30, 0x82]) else { return text }
    let digits = Base64.standard(text)
    var pem = Array("-----BEGIN CERTIFICATE-----\n".utf8)
    for start in stride(from: 0, to: digits.count, by: 64) {
      pem += digits[start..<min(start + 64, digits.count)] + [10]
    }
    return pem + Array("-----END CERTIFICATE-----\n".utf8)
  }
}
