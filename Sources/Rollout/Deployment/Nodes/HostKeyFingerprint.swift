internal import Digests
internal import Encodings

/// The fingerprint of an SSH host key, as ssh-keygen(1) prints it: `SHA256:…`.
public struct HostKeyFingerprint: CustomStringConvertible {
  public let description: String

  /// - Parameter key: A line of a public key: `ssh-ed25519 AAAA…`.
  public init?(_ key: String) {
    let words = key.split(separator: " ")
    guard words.count >= 2, let bytes = Base64.decode(Array(words[1].utf8)) else { return nil }
    let text = String(decoding: Base64.standard(SHA256.digest(of: bytes).bytes), as: UTF8.self)
    description = "SHA256:" + text.prefix { $0 != "=" }
  }
}
