public import Encodings

/// What differs on a node from its signed release: `imagegen-install attest --json`, an in-toto statement.
public struct DriftStatement: Hashable, Sendable {
  public struct Difference: Hashable, Sendable {
    /// Absolute.
    public var path: String
    /// How it differs.
    public var what: String

    public init(path: String, what: String) { (self.path, self.what) = (path, what) }
  }

  public var differences: [Difference]
  /// What was written into its trees. That is the host's, and not a flaw of the release.
  public var added: [String]

  public init(differences: [Difference], added: [String] = []) {
    (self.differences, self.added) = (differences, added)
  }

  /// - Parameter digest: Of the release's manifest.
  public func json(node: String, digest: String, date: String) -> JSONValue {
    .object([
      "_type": .string("https://in-toto.io/Statement/v1"),
      "subject": .array([.object(["name": .string(node), "digest": .object(["sha256": .string(digest)])])]),
      "predicateType": .string("urn:imagegen:attest:1"),
      "predicate": .object([
        "date": .string(date), "added": .strings(ifAny: added),
        "differences": .array(
          differences.map { .object(["path": .string($0.path), "what": .string($0.what)]) }),
      ]),
    ])
  }

  /// `nil` for what is not such a statement.
  public init?(_ json: JSONValue) {
    guard let rows = json["predicate"]?["differences"]?.elements else { return nil }
    differences = rows.map { Difference(path: $0.text("path"), what: $0.text("what")) }
    added = json["predicate"]?.texts("added") ?? []
  }
}
