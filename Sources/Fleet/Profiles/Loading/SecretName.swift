/// What the name of a key, an option or a variable says of its value.
struct SecretName {
  private let words: [String]

  init(_ name: String) {
    words = name.lowercased().split { character in
      guard let byte = character.asciiValue else { return !(character.isLetter || character.isNumber) }
      return !((97...122).contains(byte) || (48...57).contains(byte))
    }.map(String.init)
  }

  /// Whether it names a secret itself rather than where it is kept.
  var isSecret: Bool {
    guard let last = words.last,
      !["file", "path", "dir", "directory", "id", "name", "ttl", "length", "kind"].contains(last)
    else { return false }
    let telling = ["pass", "credential"]
    let endings = ["password", "passwd", "passphrase", "secret", "token", "apikey"]
    return words.contains { word in telling.contains(word) || endings.contains { word.hasSuffix($0) } }
      || (last == "key"
        && ["api", "private", "access", "signing", "encryption"].contains(words.dropLast().last ?? ""))
  }

  /// Whether a secret's path would be taken for the secret. The value is known to be about a secret, so weaker
  /// signs count too.
  var refusesPath: Bool {
    guard let last = words.last, !["file", "filename", "path", "location"].contains(where: last.hasSuffix)
    else { return false }
    return isSecret
      || ["pass", "pwd", "authorization", "masterauth", "secretkey"].contains(where: last.hasSuffix)
  }
}
