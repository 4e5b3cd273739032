internal import FleetModel

/// A profile key that takes a single value, and has a fixed default.
struct DefaultedKey<Value: Sendable>: ScalarKeyDeclaration {
  private(set) var field: Field
  let grammar: ParsedGrammar<Value>
  /// The value that applies where no profile sets the key.
  let defaultValue: Sourced<Value>

  /// Declares a key. The other parameters are those of `Field`.
  ///
  /// - Parameters:
  ///   - acceptsReference: Whether a reference such as `{port: api}` may stand in place of the value.
  ///   - defaultText: The default as a profile would write it. The manual prints this text, and the key's grammar parses it.
  ///   - origin: What `check --explain` calls the default, such as `start.timeout`. Without it, that is the key's name.
  init(
    _ name: String, type: some ValueGrammar<Value>, acceptsReference: Bool = false, summary: String,
    default defaultText: String, origin: String? = nil, effect: Effect? = nil, example: String
  ) {
    grammar = type.parsedGrammar
    defaultValue = grammar.parseDefault(defaultText, named: origin ?? name)
    field = Field(
      name, type: grammar.schemaType(acceptingReference: acceptsReference), summary: summary,
      default: .value(defaultText), effect: effect, example: example)
  }

  /// Returns the same key with a default that only the manual mentions.
  ///
  /// The default still applies, but the JSON Schema omits it, and a profile that writes it out counts as asking for it.
  func withDefaultInWords() -> DefaultedKey {
    guard case .value(let text)? = field.documentedDefault else { return self }
    var key = self
    key.field.documentedDefault = .described("`\(text)`")
    return key
  }
}
