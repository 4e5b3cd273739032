/// The keys of a node's `mirrors`.
enum MirrorKeys {
  static let schema: ObjectSchema = .init(
    "the mirrors", keys: [main, security])

  static let main: Key<String> = .init(
    "main", type: RepositoryKeys.url.grammar, summary: "Archive from which the node gets Debian's packages.",
    defaultDescription: "that of `--mirror`, else Debian's", example: "http://mirror.my.example/debian")

  static let security: Key<String> = .init(
    "security", type: urlOrFalse,
    summary: """
      Archive from which it gets security updates. With `false` it has none, and `status` does not warn of \
      that.
      """,
    defaultDescription: "Debian's", example: "http://mirror.my.example/debian-security")

  private static let urlOrFalse: ScalarType = .init(
    "an http, https or file URL without a password, or false", pattern: "^((https?|file):[^@ ]+|false)$",
    aliases: Grammar.booleanSpellings.filter { $0.value == "false" }
  ) { $0 == "false" || RepositoryKeys.url.grammar.accepts($0) }
}
