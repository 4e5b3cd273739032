/// The keys of a repository in the `repositories` of a fleet or a service.
enum RepositoryKeys {
  static let schema: ObjectSchema = .init("a repository", keys: [url, suite, components, key, otherRelease])

  static let url: Key<String> = .init(
    "url", type: address, isRequired: true, summary: "Its address.", example: "https://apt.my.example/debian")

  static let suite: Key<String> = .init(
    "suite", type: word, isRequired: true,
    summary: "Its suite; for a flat repository, a path that ends with a slash.", example: "trixie")

  static let components: ListKey<String> = .init(
    "components", of: word, minimum: 1, summary: "Its components.",
    default: .described("`[main]`, unless it is flat"), example: "[stable]")

  static let key: Key<String> = .init(
    "key", type: Grammar.relativePath, isRequired: true,
    summary: "File in the fleet's directory with the public OpenPGP key that signs it.",
    example: "keys/apt.asc")

  static let otherRelease: DefaultedKey<Bool> = .init(
    "other-release", type: Grammar.boolean,
    summary: "States that the suite is meant for nodes that run another release than it names.",
    default: "false", effect: .fact, example: "true")

  /// A URL has no account, because every user of the node can read the file that lists it.
  private static let address: ScalarType = .init(
    "an http, https or file URL without a password", pattern: "^(https?|file):[^@ ]+$"
  ) { text in
    ["http://", "https://", "file:/"].contains(where: text.hasPrefix) && !text.contains("@")
      && word.accepts(text)
  }

  private static let word: ScalarType = .init("a word without spaces", pattern: "^[^ ]+$") { text in
    (1...2048).contains(text.utf8.count) && text.utf8.allSatisfy { (33...126).contains($0) }
  }
}
