internal import Digests
internal import Encodings

/// The public key of an operator: of ssh, of age, or of one of its plugins.
public struct OperatorKey: Hashable, Sendable, CustomStringConvertible {
  /// As age takes it, without a comment.
  public let description: String

  init(_ text: String) { description = text }

  /// Reads a file such as `id_ed25519.pub`. No message repeats its content, which may be private.
  public init(_ bytes: [UInt8], of path: String) throws(SecretError) {
    guard !KeyText.hasPrivateKey(bytes) else {
      throw .refused(
        "\(path) is a private key", help: "name the public one: the .pub file, or what `age-keygen -y` prints"
      )
    }
    let lines = KeyText.lines(bytes).filter { !$0[0].hasPrefix("#") }
    guard lines.count == 1, let words = lines.first else {
      throw .refused(
        "\(path) has \(lines.count) lines of keys, not one",
        help: "add each public key under a name of its own")
    }
    let help =
      "use an ssh-ed25519 or ssh-rsa key, one of `age-keygen`, or age-plugin-yubikey for a hardware key"
    if words[0].hasPrefix("age1") {
      description = words[0]
    } else if ["ssh-ed25519", "ssh-rsa"].contains(words[0]), words.count > 1 {
      description = words[0] + " " + words[1]
    } else if ["ecdsa-", "sk-", "ssh-"].contains(where: words[0].hasPrefix), words.count > 1 {
      throw .refused("\(path) is a key of type \(words[0]), for which age cannot encrypt", help: help)
    } else {
      throw .refused("\(path) is not a public key of ssh or age", help: help)
    }
  }

  /// An ssh key in its wire format; `nil` for other keys.
  var sshBlob: [UInt8]? {
    description.split(separator: " ").dropFirst().first.flatMap { Base64.decode(Array($0.utf8)) }
  }

  /// For people: an ssh key as `ssh-keygen -l` names it.
  public var fingerprint: String {
    guard let sshBlob else { return description }
    let digits = Base64.standard(SHA256.digest(of: sshBlob).bytes).filter { $0 != 61 }
    return "\(description.prefix { $0 != " " }) SHA256:\(String(decoding: digits, as: UTF8.self))"
  }
}
