internal import Encodings
internal import FleetModel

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
    let lines = Self.lines(of: bytes)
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

  /// The words of each key, from its type on: authorized_keys may have options before it, and PuTTY saves RFC 4716.
  private static func lines(of bytes: [UInt8]) -> [[String]] {
    let lines: [[String]] = KeyText.lines(bytes).filter { !$0[0].hasPrefix("#") }
    guard lines.first?.starts(with: ["----", "BEGIN", "SSH2", "PUBLIC"]) == true else {
      return lines.map { words in
        Array(words[(words.firstIndex { ["ssh-", "ecdsa-", "sk-"].contains(where: $0.hasPrefix) } ?? 0)...])
      }
    }
    let digits: String = lines.dropLast().drop { !$0[0].hasPrefix("AAAA") }.joined().joined()
    guard let blob = Base64.decode(Array(digits.utf8)), blob.count > 4 else { return [lines[0]] }
    return [[String(decoding: blob.dropFirst(4).prefix(Int(blob[3])), as: UTF8.self), digits]]
  }

  /// An ssh key in its wire format; `nil` for other keys.
  var sshBlob: [UInt8]? {
    description.split(separator: " ").dropFirst().first.flatMap { Base64.decode(Array($0.utf8)) }
  }

  /// For people: an ssh key as `ssh-keygen -l` names it.
  public var fingerprint: String {
    sshBlob == nil ? description : "\(description.prefix { $0 != " " }) \(LoginKey(description).fingerprint)"
  }
}
