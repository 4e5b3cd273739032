internal import FleetModel
internal import YAMLSources

/// `mirrors`.
enum MirrorKeys {
  static let schema: ObjectSchema = ObjectSchema(
    "the mirrors",
    [
      Field(
        "main", .scalar(RepositoryKeys.url), "Archive from which the node gets Debian's packages.",
        default: .described("that of `--mirror`, else Debian's"),
        example: "http://mirror.my.example/debian"),
      Field(
        "security", .scalar(security),
        "Archive from which it gets security updates. With `false` it has none, and `status` does not warn of that.",
        default: .described("Debian's"),
        example: "http://mirror.my.example/debian-security"),
    ])

  private static let security: ScalarType = ScalarType(
    "an http, https or file URL without a password, or false", pattern: "^((https?|file):[^@ ]+|false)$",
    aliases: Grammar.booleanSpellings.filter { $0.value == "false" }
  ) { $0 == "false" || RepositoryKeys.url.accepts($0) }
}

extension NodeSettings {
  var mirrors: Mirrors {
    var mirrors = Mirrors()
    mirrors.main = tree["mirrors"]?.text("main")
    if let security = tree["mirrors"]?.text("security") {
      mirrors.security = security.value == "false" ? .none : .archive(security)
    }
    return mirrors
  }
}
