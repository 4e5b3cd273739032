internal import Encodings

/// A file in the format age-encryption.org/v1, for X25519 keys.
///
/// The format is written here because the `age` program takes one file for each process and asks for a passphrase in each,
/// and because it has no C library. Other kinds of key are left to that program.
public struct AgeFile: Sendable {
  /// An entry of the header. Readers skip kinds that they do not know, and the header's code covers all of them.
  private struct Stanza {
    let words: [String]
    var body: [UInt8] = []

    var text: [UInt8] { Array("-> \(words.joined(separator: " "))\n".utf8) + encode(body) + [10] }

    /// The sender's public key, if it is a stanza for an X25519 key.
    var share: [UInt8]? { words.count == 2 && words[0] == "X25519" ? decode(Array(words[1].utf8)) : nil }

    var isWellFormed: Bool { words[0] != "X25519" || share?.count == 32 && body.count == 32 }
  }

  private static let firstLine = Array("age-encryption.org/v1\n".utf8)
  private static let armour = Array("-----BEGIN AGE ENCRYPTED FILE-----".utf8)
  private static let endOfArmour = Array("-----END AGE ENCRYPTED FILE-----".utf8)
  private static let lastMark = Array("---".utf8)

  private var stanzas: [Stanza] = []
  /// What `code` authenticates.
  private let header: [UInt8]
  private let code: [UInt8]
  /// The encrypted content.
  public let payload: [UInt8]

  /// Bytes of the content.
  public var size: Int { AgePayload.contentSize(of: payload) }

  /// Encrypts.
  ///
  /// - Parameter note: Takes the payload, and returns the words of a stanza that can be read without a key: printable ASCII.
  public static func seal(_ content: [UInt8], for recipient: AgeRecipient, note: ([UInt8]) -> [String])
    -> [UInt8]
  {
    let (fileKey, ephemeral) = (Primitives.random(16), AgeKey())
    let share = ephemeral.recipient.bytes
    guard let secret = Primitives.sharedSecret(ephemeral.scalar, recipient.bytes) else {
      preconditionFailure("a recipient is never of small order")
    }
    let wrapped = Stanza(
      words: ["X25519", String(decoding: encode(share), as: UTF8.self)],
      body: Primitives.encrypt(fileKey, key: wrappingKey(secret, share, recipient)))
    let payload = AgePayload.seal(content, fileKey: fileKey)
    let header = firstLine + wrapped.text + Stanza(words: note(payload)).text + lastMark
    return Array([header, [32], encode(code(of: header, fileKey)), [10], payload].joined())
  }

  /// Reads the header of a file, binary or in armour; `nil` if it is not of this format.
  public init?(_ file: [UInt8]) {
    guard let bytes = Self.withoutArmour(file), bytes.starts(with: Self.firstLine) else { return nil }
    var rest = bytes.dropFirst(Self.firstLine.count)
    func line() -> ArraySlice<UInt8>? {
      guard let end = rest.firstIndex(of: 10) else { return nil }
      defer { rest = rest[(end + 1)...] }
      return rest[..<end]
    }
    while rest.starts(with: "-> ".utf8) {
      guard let words = line()?.dropFirst(3).split(separator: 32, omittingEmptySubsequences: false),
        words.allSatisfy({ !$0.isEmpty && $0.allSatisfy { (33...126).contains($0) } })
      else { return nil }
      var digits: [UInt8] = []
      while true {
        guard let part = line(), part.count <= 64 else { return nil }
        digits += part
        if part.count < 64 { break }
      }
      guard let body = Self.decode(digits) else { return nil }
      stanzas.append(Stanza(words: words.map { String(decoding: $0, as: UTF8.self) }, body: body))
    }
    guard let last = line(), last.starts(with: Self.lastMark + [32]),
      let code = Self.decode(Array(last.dropFirst(4))), code.count == 32, !stanzas.isEmpty,
      stanzas.allSatisfy(\.isWellFormed),
      // A passphrase also says who has written the file, which it would not beside other keys.
      stanzas.count == 1 || !stanzas.contains(where: { $0.words[0] == "scrypt" })
    else { return nil }
    header = Array(bytes[..<(last.startIndex + Self.lastMark.count)])
    self.code = code
    payload = Array(rest)
  }

  /// The words of the stanza that begins with `kind`. Only `open` shows that nobody has changed them.
  public func note(_ kind: String) -> [String]? { stanzas.first { $0.words.first == kind }?.words }

  /// The content; `nil` if the file is for another key, or has been changed.
  public func open(with key: AgeKey) -> [UInt8]? {
    for stanza in stanzas {
      guard let share = stanza.share else { continue }
      guard let secret = Primitives.sharedSecret(key.scalar, share) else { return nil }
      guard let fileKey = Primitives.decrypt(stanza.body, key: Self.wrappingKey(secret, share, key.recipient))
      else { continue }
      return Self.code(of: header, fileKey) == code ? AgePayload.open(payload, fileKey: fileKey) : nil
    }
    return nil
  }

  private static func wrappingKey(_ secret: [UInt8], _ share: [UInt8], _ recipient: AgeRecipient) -> [UInt8] {
    Primitives.derive(from: secret, salt: share + recipient.bytes, for: "age-encryption.org/v1/X25519")
  }

  private static func code(of header: [UInt8], _ fileKey: [UInt8]) -> [UInt8] {
    Primitives.hmac(header, key: Primitives.derive(from: fileKey, for: "header"))
  }

  /// Strict PEM (RFC 7468, 3), with white space only around it.
  private static func withoutArmour(_ file: [UInt8]) -> [UInt8]? {
    let isText = { (byte: UInt8) in ![9, 10, 13, 32].contains(byte) }
    guard let first = file.firstIndex(where: isText), let last = file.lastIndex(where: isText),
      file[first...].starts(with: armour)
    else { return file }
    let lines: [[UInt8]] = file[first...last].split(separator: 10, omittingEmptySubsequences: false).map {
      Array($0.dropLast($0.last == 13 ? 1 : 0))
    }
    let body: ArraySlice<[UInt8]> = lines.dropFirst().dropLast()
    guard lines.first == armour, lines.last == endOfArmour, body.dropLast().allSatisfy({ $0.count == 64 }),
      (1...64).contains(body.last?.count ?? 0)
    else { return nil }
    return Base64.decode(Array(body.joined()))
  }

  /// Base64 without padding.
  private static func encode(_ bytes: [UInt8]) -> [UInt8] { Base64.standard(bytes).filter { $0 != 61 } }

  private static func decode(_ digits: [UInt8]) -> [UInt8]? {
    let bytes = digits.isEmpty ? [] : Base64.decode(digits + Array(repeating: 61, count: -digits.count & 3))
    return bytes.map(encode) == digits ? bytes : nil
  }
}
