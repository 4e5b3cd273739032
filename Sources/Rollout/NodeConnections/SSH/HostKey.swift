internal import Digests
internal import Encodings
internal import Host

/// The public key of an sshd.
public struct HostKey: Hashable, Sendable {
  /// A family of keys. A server shows one key for each connection.
  public enum Kind: CaseIterable, Sendable {
    case ed25519, ecdsa, rsa

    var algorithms: [String] {
      switch self {
      case .ed25519: ["ssh-ed25519"]
      case .ecdsa: ["256", "384", "521"].map { "ecdsa-sha2-nistp" + $0 }
      case .rsa: ["rsa-sha2-512", "rsa-sha2-256"]
      }
    }
  }

  /// `ssh-ed25519 AAAA…`.
  public let text: String
  public let kind: Kind
  /// As ssh-keygen(1) prints it: `SHA256:…`.
  public let fingerprint: String

  /// Reads a line of known_hosts; `nil` for comments, CAs and revoked keys.
  init?(line: String) {
    let words = line.split(whereSeparator: \.isWhitespace).map(String.init)
    guard words.count >= 3, let bytes = Base64.decode(Array(words[2].utf8)),
      let kind = words[1] == "ssh-rsa"
        ? .rsa : Kind.allCases.first(where: { $0.algorithms.contains(words[1]) })
    else { return nil }
    (text, self.kind) = ("\(words[1]) \(words[2])", kind)
    let digest = String(decoding: Base64.standard(SHA256.digest(of: bytes).bytes), as: UTF8.self)
    fingerprint = "SHA256:" + digest.prefix { $0 != "=" }
  }

  /// The keys that a known_hosts file trusts for a name, also where it is hashed or a pattern.
  static func all(named name: String, in file: String) async -> [HostKey] {
    let lines = (try? await LocalProgram.run(["ssh-keygen", "-F", name, "-f", file]))?.output.textLines ?? []
    let revoked = lines.filter { $0.hasPrefix("@revoked") }
    return lines.compactMap(HostKey.init).filter { key in !revoked.contains { $0.contains(key.text) } }
  }
}
