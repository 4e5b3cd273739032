/// A public X25519 key: `age1…`.
public struct AgeRecipient: Hashable, Sendable, CustomStringConvertible {
  /// Its 32 bytes.
  public let bytes: [UInt8]

  fileprivate init(bytes: [UInt8]) { self.bytes = bytes }

  /// `nil` for any other text, and for a key that would keep nothing secret.
  public init?(_ text: String) {
    guard let bytes = Bech32.key(text, prefix: "age"), Primitives.sharedSecret(bytes, bytes) != nil else {
      return nil
    }
    self.bytes = bytes
  }

  public var description: String { Bech32.encode(bytes, prefix: "age") }
}

/// A private X25519 key: `AGE-SECRET-KEY-1…`.
public struct AgeKey: Sendable {
  private static let prefix = "age-secret-key-"

  let scalar: [UInt8]
  /// Its public half.
  public let recipient: AgeRecipient

  private init(scalar: [UInt8]) {
    self.scalar = scalar
    recipient = AgeRecipient(bytes: Primitives.publicKey(of: scalar))
  }

  /// Makes a new key.
  public init() { self.init(scalar: Primitives.random(32)) }

  /// The keys in a text, such as a file of age-keygen.
  public static func all(in text: String) -> [AgeKey] {
    text.lowercased().split { !$0.isLetter && !$0.isNumber && $0 != "-" }
      .compactMap { Bech32.key(String($0), prefix: prefix) }.map(AgeKey.init(scalar:))
  }

  /// The key as age reads it.
  public var secretText: String { Bech32.encode(scalar, prefix: Self.prefix).uppercased() }

  /// A code that only holders of the key can compute for a text.
  public func authenticate(_ text: String) -> [UInt8] {
    Primitives.hmac(Array(text.utf8), key: Primitives.derive(from: scalar, for: "imagegen/authenticate/1"))
  }
}
