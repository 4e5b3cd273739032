internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// `repositories`.
enum RepositoryKeys {
  static let schema: ObjectSchema = ObjectSchema(
    "a repository",
    [
      Field("url", .scalar(url), required: true, "Its address.", example: "https://apt.my.example/debian"),
      Field(
        "suite", .scalar(word), required: true,
        "Its suite; for a flat repository, a path that ends with a slash.", example: "bookworm"),
      Field(
        "components", .list(.scalar(word), minimum: 1), "Its components.",
        default: .described("`[main]`, unless it is flat"), example: "[stable]"),
      Field(
        "key", .scalar(Grammar.relativePath), required: true,
        "File in the fleet's directory with the public OpenPGP key that signs it.", example: "keys/apt.asc"),
    ])

  /// Without an account: every user of the node can read the file.
  static let url: ScalarType = ScalarType(
    "an http, https or file URL without a password", pattern: "^(https?|file):[^@ ]+$"
  ) { text in
    ["http://", "https://", "file:/"].contains(where: text.hasPrefix) && !text.contains("@")
      && word.accepts(text)
  }

  private static let word: ScalarType = ScalarType("a word without spaces", pattern: "^[^ ]+$") { text in
    (1...2048).contains(text.utf8.count) && text.utf8.allSatisfy { (33...126).contains($0) }
  }

  static func repository(_ name: Sourced<Name>, _ tree: YAMLNode, key bytes: [UInt8]) -> Checked<Repository> {
    guard let url = tree.text("url"), let suite = tree.text("suite")?.value else { return Checked(nil) }
    let (components, isFlat): ([String], Bool) = (
      tree.list("components") { $0 }.map(\.value), suite.hasSuffix("/")
    )
    guard !isFlat || components.isEmpty else {
      return Checked(
        nil,
        Report(
          Diagnostic(
            ProfileRules.contradiction, "a flat repository has no components", at: tree["components"]?.span,
            help: "remove components, or the slash at the end of the suite")))
    }
    let key: [String]
    do throws(OpenPGPKeys.Flaw) { key = try OpenPGPKeys.armoured(bytes) } catch {
      return Checked(
        nil,
        Report(
          Diagnostic(
            ProfileRules.invalidValue, "\(tree["key"]?.scalarText ?? "") \(error.rawValue)",
            at: tree["key"]?.span,
            help: "save the repository's key there, as `gpg --export` prints it")))
    }
    return Checked(
      Repository(
        name: name, url: url, suite: suite, components: isFlat || !components.isEmpty ? components : ["main"],
        key: key))
  }
}
