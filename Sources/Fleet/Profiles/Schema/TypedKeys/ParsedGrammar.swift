internal import Diagnostics
internal import FleetModel

/// A grammar together with the parser that makes a `Value` from a text.
struct ParsedGrammar<Value: Sendable>: ValueGrammar {
  /// What validation, editors and the manual use.
  let scalarType: ScalarType
  /// Returns the value of a text. It may accept more than the grammar does, whose limits validation has checked before.
  let parse: @Sendable (String) -> Value?

  var parsedGrammar: ParsedGrammar<Value> { self }

  /// Returns whether a text follows the grammar.
  func accepts(_ text: String) -> Bool { scalarType.accepts(text) }

  /// Returns the schema of one such value, or of a reference in its place.
  func schemaType(acceptingReference: Bool) -> SchemaType {
    acceptingReference ? .value(scalarType) : .scalar(scalarType)
  }

  /// Returns the value of a key's default. A default that does not parse is a mistake in imagegen, and stops the program.
  func parseDefault(_ text: String, named origin: String) -> Sourced<Value> {
    guard let value = parse(text) else {
      preconditionFailure("the default \(origin) is \(text), which is not \(scalarType.expected)")
    }
    return Sourced(value, .standard(origin))
  }
}

extension SchemaType {
  /// Returns the schema of one value of a grammar.
  static func scalar(_ grammar: ParsedGrammar<some Sendable>) -> SchemaType { .scalar(grammar.scalarType) }

  /// Returns the schema of one value of a grammar, or of a reference in its place.
  static func value(_ grammar: ParsedGrammar<some Sendable>) -> SchemaType { .value(grammar.scalarType) }

  /// Returns the schema of a mapping whose keys follow a grammar.
  static func map(key: ParsedGrammar<some Sendable>, value: SchemaType) -> SchemaType {
    .map(key: key.scalarType, value: value)
  }
}
