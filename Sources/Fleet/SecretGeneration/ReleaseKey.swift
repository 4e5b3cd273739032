internal import Bundles
internal import Digests
internal import Encodings
public import SecretStore

/// The public half of the key that signs bundles, as `keys/release.pub` and a node's key folder hold
/// it: one line `ed25519 KEYID BASE64`, the key identifier being the first 16 hexadecimal digits of
/// the SHA-256 of the 32 bytes.
public struct ReleasePublicKey: Hashable, Sendable {
  /// The 32 bytes (RFC 8032).
  public let bytes: [UInt8]

  /// Takes 32 bytes; `nil` for any other number of them.
  public init?(bytes: [UInt8]) {
    guard bytes.count == 32 else { return nil }
    self.bytes = bytes
  }

  /// Reads the file as a node does; `nil` when it has no key or when its identifier is another key's.
  public init?(line: [UInt8]) {
    guard let key = try? BundleKey(file: line) else { return nil }
    bytes = key.bytes
  }

  /// The public half of a store's key; `nil` if neither half can be read.
  public init?(of key: SecretFile, in store: SecretFolder) {
    let stated = (try? store.read(key.publicHalf)).flatMap { ReleasePublicKey(line: $0) }
    guard let half = stated ?? (try? ReleasePublicKey(ofPrivateKey: store.read(key))) else { return nil }
    self = half
  }

  /// Why a node would not read a file; `nil` if it would.
  static func fault(of file: [UInt8]) -> String? {
    do throws(KeyFile.Fault) {
      _ = try BundleKey(file: file)
      return nil
    } catch {
      return (error.line.map { "line \($0): " } ?? "") + error.message
    }
  }

  /// Takes the public half of a private key in PEM.
  init(ofPrivateKey pem: [UInt8]) throws(OpenSSLError) {
    try self.init(of: PrivateKey(pem: pem))
  }

  /// Takes the public half of a private key.
  init(of key: borrowing PrivateKey) throws(OpenSSLError) {
    bytes = try key.rawPublic()
  }

  /// 16 hexadecimal digits.
  public var identifier: String { String(SHA256.digest(of: bytes).description.prefix(16)) }

  /// The line with its line feed.
  public var line: [UInt8] {
    Array("ed25519 \(identifier) ".utf8) + Base64.standard(bytes) + [10]
  }
}
