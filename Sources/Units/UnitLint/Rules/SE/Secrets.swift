import UnitGraphs

/// Tells secrets by their names and values.
enum Secrets {
  /// Whether a flag or variable names a secret by its last word; `--token-file` and `--password-policy` do
  /// not.
  static func isNamed(by name: Substring) -> Bool {
    // Most names end otherwise, and need not be taken apart.
    let end = String(decoding: name.utf8.suffix(3), as: UTF8.self).lowercased()
    guard secretEndings.contains(end) else { return false }
    let words = name.lowercased().split { $0 == "-" || $0 == "_" || $0 == "." }
    guard let last = words.last else { return false }
    // These only tell the clusters of etcd and the networks of Stellar apart.
    if words.suffix(2) == ["network", "passphrase"] || words.suffix(3) == ["initial", "cluster", "token"] {
      return false
    }
    if words.dropLast().contains(where: switchWords.contains) { return false }
    if words.suffix(3).contains(where: { $0 == "public" || $0 == "publishable" }) { return false }
    if secretWords.contains(last) { return true }
    guard last == "key", let kind = words.dropLast().last else { return false }
    // S3's access key is the name of an account; its secret access key is the password.
    return ["api", "secret", "private", "encryption", "auth", "signing"].contains(kind)
      || kind == "access"
        && (words.contains("secret") || Set(words).isDisjoint(with: ["aws", "minio", "s3"]))
  }

  /// Whether an option is one for a key of TLS or SSH, which programs take as a file.
  static func takesKeyFile(_ option: Substring) -> Bool {
    option.hasPrefix("-") && option.hasSuffix("private-key")
      && ["cert", "client", "ssh", "ssl", "tls"].contains(where: option.contains)
  }

  private static let secretWords: Set<Substring> = [
    "password", "passwd", "pass", "passphrase", "secret", "token", "apikey", "psk",
  ]
  private static let secretEndings: Set<String> = Set(secretWords.map { String($0.suffix(3)) })

  /// Words that make a switch or a quantity of a name, as in `--no-ask-password` and `--max-token`.
  private static let switchWords: Set<Substring> = [
    "allow", "ask", "disable", "enable", "generate", "max", "min", "no", "require", "save", "skip", "use",
    "without",
  ]

  private static let placeEndings = [
    ".age", ".conf", ".enc", ".env", ".gpg", ".hex", ".json", ".key", ".p12", ".pem", ".txt", ".yaml", ".yml",
  ]
  /// How the places of secrets start: in files, at an address or in a secret manager.
  private static let placeStarts = [
    "arn:", "env:", "file:", "http://", "https://", "keyring:", "keys/", "op://", "projects/", "secrets/",
    "ssm:", "vault:",
  ]

  /// Whether a value may be a secret itself and not the place of one.
  static func mayBe(_ value: String) -> Bool {
    guard let first = value.utf8.first, !placeEndings.contains(where: value.hasSuffix) else { return false }
    switch first {
    case UInt8(ascii: "/"), UInt8(ascii: "-"), UInt8(ascii: "@"), UInt8(ascii: "%"), UInt8(ascii: "."),
      UInt8(ascii: "~"), UInt8(ascii: "<"):
      return false
    case UInt8(ascii: "$"):
      return !["$$", "/", "DIRECTORY"].contains(where: value.contains)
        && !["_FILE", "_FILE}", "_PATH", "_PATH}"].contains(where: value.hasSuffix)
    // A masked tag of a template: its words tell what it stands for.
    case UInt8(ascii: "_"):
      return !["/", "dir", "file", "hash", "location", "path"].contains(where: value.lowercased().contains)
    default:
      return !["0", "1", "true", "false", "yes", "no", "on", "off", "none", "stdin", "prompt"].contains(
        value.lowercased())
        && !placeStarts.contains(where: value.hasPrefix)
    }
  }
}
