/// The one declaration of a profile key. Validation, `imagegen schema`, the reference and `explain` use its `field`, and
/// code reads the key by subscripting a `YAMLNode` with it.
///
/// | declaration | `mapping[key]` returns |
/// |---|---|
/// | `Key<Value>` | the value, or `nil` |
/// | `DefaultedKey<Value>` | the value, or the default |
/// | `ListKey<Value>` | the values, or the default ones |
/// | `Field` | the YAML of a section or a map, or `nil` |
protocol KeyDeclaration: Sendable {
  /// The key as the schema describes it.
  var field: Field { get }
}

extension KeyDeclaration {
  /// The key as profiles spell it.
  var name: String { field.name }
}

/// A declaration of a key that takes a single value.
protocol ScalarKeyDeclaration<Value>: KeyDeclaration {
  associatedtype Value: Sendable

  /// What the value must look like, and how it is parsed.
  var grammar: ParsedGrammar<Value> { get }
}
