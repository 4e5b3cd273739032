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
  }

  private static let firstLine = Array("age-encryption.org/v1\n".utf8)
  private static let armour = Array("-----BEGIN AGE ENCRYPTED FILE-----".utf8)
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
      guard let words = line()?.dropFirst(3).split(separator: 32) else { return nil }
      var digits: [UInt8] = []
      while let part = line() {
        digits += part
        if part.count != 64 { break }
      }
      guard let body = Self.decode(digits) else { return nil }
      stanzas.append(Stanza(words: words.map { String(decoding: $0, as: UTF8.self) }, body: body))
    }
    guard let last = line(), last.starts(with: Self.lastMark + [32]),
      let code = Self.decode(Array(last.dropFirst(4)))
    else { return nil }
    header = Array(bytes[..<(last.startIndex + Self.lastMark.count)])
    self.code = code
    payload = Array(rest)
  }

  /// The words of the stanza that begins with `kind`. Only `open` shows that nobody has changed them.
  public func note(_ kind: String) -> [String]? { stanzas.first { $0.words.first == kind }?.words }

  /// The content; `nil` if the file is for another key, or has been changed.
  public func open(with key: AgeKey) -> [UInt8]? {
    for stanza in stanzas
    where stanza.words.count == 2 && stanza.words[0] == "X25519" && stanza.body.count == 32 {
      guard let share = Self.decode(Array(stanza.words[1].utf8)),
        let secret = Primitives.sharedSecret(key.scalar, share),
        let fileKey = Primitives.decrypt(stanza.body, key: Self.wrappingKey(secret, share, key.recipient))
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

  private static func withoutArmour(_ file: [UInt8]) -> [UInt8]? {
    guard file.starts(with: armour) else { return file }
    return Base64.decode(Array(file.split { $0 == 10 || $0 == 13 }.dropFirst().dropLast().joined()))
  }

  /// Base64 without padding.
  private static func encode(_ bytes: [UInt8]) -> [UInt8] { Base64.standard(bytes).filter { $0 != 61 } }

  private static func decode(_ digits: [UInt8]) -> [UInt8]? {
    let bytes = digits.isEmpty ? [] : Base64.decode(digits + Array(repeating: 61, count: -digits.count & 3))
    return bytes.map(encode) == digits ? bytes : nil
  }
}
