internal import Encodings

/// A line of authorized_keys (sshd(8)) without options.
enum PublicKeyText {
  /// Types that OpenSSH takes, and how many strings their key is made of.
  private static let types = [
    "ssh-ed25519": 2, "ssh-rsa": 3, "ecdsa-sha2-nistp256": 3, "ecdsa-sha2-nistp384": 3,
    "ecdsa-sha2-nistp521": 3,
    "sk-ssh-ed25519@openssh.com": 3, "sk-ecdsa-sha2-nistp256@openssh.com": 4,
  ]

  /// Whether it is a type, a key of that type (RFC 4253, 6.6) and perhaps a comment. A key that was
  /// cut off while copying lets nobody in, and sshd does not say why.
  static func isWellFormed(_ line: String) -> Bool {
    let text: String = tidied(line)
    guard text.utf8.count <= 8192, text.utf8.allSatisfy({ $0 >= 32 && $0 != 127 }) else { return false }
    let words = text.split(separator: " ", maxSplits: 2, omittingEmptySubsequences: false)
    guard words.count >= 2, let count = types[String(words[0])],
      let bytes = Base64.decode(Array(words[1].utf8))
    else {
      return false
    }
    let strings = strings(in: bytes)
    return strings.count == count && strings[0].elementsEqual(words[0].utf8) && isKey(strings, type: words[0])
  }

  /// With one blank after the type, and none of the tabs that sshd takes as well.
  static func tidied(_ line: String) -> String {
    let text: String = line.replacing("\t", with: " ")
    guard let blank = text.firstIndex(of: " ") else { return text }
    return String(text[...blank] + text[blank...].drop { $0 == " " })
  }

  /// What to do about a key in a form that sshd or other programs take.
  static func help(for line: String) -> String? {
    if line.contains("BEGIN SSH2 PUBLIC KEY") { return "convert it with `ssh-keygen -i -f FILE`" }
    let words: [Substring] = line.split(whereSeparator: \.isWhitespace)
    guard let start = words.firstIndex(where: { types[String($0)] != nil }), start > 0 else { return nil }
    return "remove the options before \(words[start]); a key that has to be restricted belongs into the "
      + "user's own ~/.ssh/authorized_keys, which imagegen leaves alone"
  }

  private static func isKey(_ strings: [ArraySlice<UInt8>], type: Substring) -> Bool {
    switch type {
    case "ssh-ed25519", "sk-ssh-ed25519@openssh.com": strings[1].count == 32
    case "ssh-rsa": strings[2].count >= 256
    default: type.contains("-" + String(decoding: strings[1], as: UTF8.self))
    }
  }

  /// The strings of SSH's wire format, each behind its length; none when something is left over.
  private static func strings(in bytes: [UInt8]) -> [ArraySlice<UInt8>] {
    var strings: [ArraySlice<UInt8>] = []
    var rest = bytes[...]
    while rest.count >= 4 {
      let length = rest.prefix(4).reduce(0) { $0 << 8 | Int($1) }
      rest = rest.dropFirst(4)
      guard length <= rest.count else { return [] }
      strings.append(rest.prefix(length))
      rest = rest.dropFirst(length)
    }
    return rest.isEmpty ? strings : []
  }
}
