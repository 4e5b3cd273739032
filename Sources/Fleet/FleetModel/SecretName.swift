/// What the name of a key, an option or a variable says of its value.
public struct SecretName {
  private let words: [String]

  public init(_ name: String) {
    words = name.lowercased().split { character in
      guard let byte = character.asciiValue else { return !(character.isLetter || character.isNumber) }
      return !((97...122).contains(byte) || (48...57).contains(byte))
    }.map(String.init)
  }

  /// Whether it names a secret itself rather than where it is kept.
  public var isSecret: Bool {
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
  ///
  /// - Parameter ofPrivateKey: Whether the secret is the key of a certificate.
  public func refusesPath(ofPrivateKey: Bool, isOption: Bool) -> Bool {
    // OpenVPN's --askpass and the --jwtsecret of Ethereum's clients name files.
    let places: [String] =
      ["file", "filename", "path", "location", "askpass"] + (isOption ? ["jwtsecret"] : [])
    guard let last = words.last, !places.contains(where: last.hasSuffix) else { return false }
    // A private key has a format, so no program can take a path for one.
    let keys: [String] = ["privatekey"] + (ofPrivateKey ? ["secretkey", "signingkey", "encryptionkey"] : [])
    if keys.contains(where: words.joined().hasSuffix) { return false }
    return isSecret
      || ["pass", "pwd", "authorization", "masterauth", "secretkey"].contains(where: last.hasSuffix)
  }
}
