/// Recognises names and texts that concern ports, the firewall or who can log in.
enum AccessWords {
  /// Words that count in scripts and configuration files as well as in names.
  private static let textWords: Set<String> = [
    "port", "ports", "dport", "listen", "firewall", "iptables", "nft", "nftables", "password", "passwords",
    "passwd", "passphrase", "chpasswd", "authorized", "sudoers", "nopasswd", "useradd", "usermod", "gpasswd",
  ]
  private static let nameWords: Set<String> = textWords.union([
    "addr", "address", "addresses", "bind", "key", "keys", "keyfile", "group", "groups", "sudo", "doas",
    "ssh",
    "sshd", "admin", "admins", "auth", "authentication", "autologin", "trusted", "token", "secret", "secrets",
    "credential", "credentials",
  ])
  /// Addresses to listen on, and the beginnings of public keys.
  private static let textMarkers: [String] = ["0.0.0.0", "[::]", "ssh-ed25519", "ssh-rsa"]

  /// Returns whether a name such as `allowedTCPPorts` or `http_port` has one of the words.
  static func occur(inName name: String) -> Bool {
    name != "keyMap" && containsWord(of: nameWords, in: ArraySlice(name.utf8))
  }

  static func occur(inText text: ArraySlice<UInt8>) -> Bool {
    containsWord(of: textWords, in: text) || textMarkers.contains { text.contains($0.utf8) }
  }

  private static func containsWord(of words: Set<String>, in text: ArraySlice<UInt8>) -> Bool {
    for letters in text.split(whereSeparator: { !isLowercase($0) && !isUppercase($0) }) {
      var start = letters.startIndex
      for end in start + 1...letters.endIndex
      where end == letters.endIndex || startsWord(at: end, in: letters) {
        if words.contains(String(decoding: letters[start..<end], as: UTF8.self).lowercased()) { return true }
        start = end
      }
    }
    return false
  }

  private static func startsWord(at index: Int, in letters: ArraySlice<UInt8>) -> Bool {
    isUppercase(letters[index])
      && (isLowercase(letters[index - 1]) || index + 1 < letters.endIndex && isLowercase(letters[index + 1]))
  }

  private static func isLowercase(_ byte: UInt8) -> Bool {
    byte >= UInt8(ascii: "a") && byte <= UInt8(ascii: "z")
  }

  private static func isUppercase(_ byte: UInt8) -> Bool {
    byte >= UInt8(ascii: "A") && byte <= UInt8(ascii: "Z")
  }
}
