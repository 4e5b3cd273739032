/// The keys that a mapping may have.
struct ObjectSchema: Sendable {
  /// What the mapping describes, for messages, such as "a port".
  let title: String
  /// The keys in the order in which people should write them. Among variants, the first key tells which one is meant.
  let fields: [Field]

  init(_ title: String, keys: [any KeyDeclaration]) {
    self.title = title
    fields = keys.map { $0.field }
  }

  /// Returns the key with this name, or `nil` if the mapping has no such key.
  func field(named name: String) -> Field? {
    fields.indices.first { fields[$0].name == name }.map { fields[$0] }
  }
}
