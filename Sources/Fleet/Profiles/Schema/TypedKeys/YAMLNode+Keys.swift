internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Reads declared keys from a mapping that has been validated against its schema.
///
/// Nothing is reported here. Validation has reported each text that does not parse, so such a text counts as unset.
extension YAMLNode {
  /// Returns the value of a key, or `nil` if it is unset.
  subscript<Value>(key: Key<Value>) -> Sourced<Value>? { self[written: key]?.value(as: key.grammar) }

  /// Returns the value of a key, or its default if it is unset.
  subscript<Value>(key: DefaultedKey<Value>) -> Sourced<Value> { explicitValue(of: key) ?? key.defaultValue }

  /// Returns the values of a key, or its default ones if it has none.
  subscript<Value>(key: ListKey<Value>) -> [Sourced<Value>] {
    let values = explicitValues(of: key)
    return values.isEmpty ? key.defaultValues : values
  }

  /// Returns the YAML of a key that holds a section, a map or one of several forms, or `nil` if it is unset.
  subscript(key: Field) -> YAMLNode? { member(named: key.name) }

  /// Returns the YAML that a profile wrote for a key, for its position or its unparsed text, or `nil` if it is unset.
  subscript(written key: some KeyDeclaration) -> YAMLNode? { member(named: key.name) }

  /// Returns whether a profile sets the key in this mapping.
  func contains(_ key: some KeyDeclaration) -> Bool { self[written: key] != nil }

  /// Returns the value that a profile gives a key, and never its default.
  func explicitValue<Value>(of key: DefaultedKey<Value>) -> Sourced<Value>? {
    self[written: key]?.value(as: key.grammar)
  }

  /// Returns the values that a profile gives a key, and never its default ones.
  func explicitValues<Value>(of key: ListKey<Value>) -> [Sourced<Value>] {
    self[written: key]?.elements.compactMap { $0.value(as: key.grammar) } ?? []
  }

  /// Returns the section under a key. If that is unset, returns an empty one, in which every key has its default.
  func section(_ key: Field) -> YAMLNode { self[key] ?? YAMLNode(content: .mapping([]), span: span) }

  /// Returns the entries of the map under a key, such as `ports`, each with the name that the profile gives it.
  func namedEntries(in key: Field) -> [(name: Sourced<Name>, node: YAMLNode)] {
    (self[key]?.entries ?? []).compactMap { entry in
      Name(entry.key).map { (Sourced($0, entry.origin), entry.value) }
    }
  }

  /// Returns this node's own text as a value of a grammar, or `nil` if it is a list or a mapping.
  func value<Value>(as grammar: ParsedGrammar<Value>) -> Sourced<Value>? {
    scalarText.flatMap(grammar.parse).map { Sourced($0, origin) }
  }

  /// This node's own text with its position, or `nil` if it is a list or a mapping.
  var sourcedText: Sourced<String>? { scalarText.map { Sourced($0, origin) } }

  /// The texts of a node that is either a single value or a list of them, each with its position.
  var sourcedTexts: [Sourced<String>] { sourcedText.map { [$0] } ?? elements.compactMap(\.sourcedText) }

  /// Where a profile wrote this node.
  var origin: Origin { .profile(span) }
}

extension YAMLEntry {
  /// Where a profile wrote the key of this entry.
  var origin: Origin { .profile(keySpan) }
}
