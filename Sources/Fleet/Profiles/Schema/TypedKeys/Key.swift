/// A profile key that takes a single value, and has no fixed default.
struct Key<Value: Sendable>: ScalarKeyDeclaration {
  let field: Field
  let grammar: ParsedGrammar<Value>

  /// Declares a key. The other parameters are those of `Field`.
  ///
  /// - Parameters:
  ///   - acceptsReference: Whether a reference such as `{port: api}` may stand in place of the value.
  ///   - defaultDescription: What applies without the key, if that depends on other settings. Values are in backticks.
  init(
    _ name: String, type: some ValueGrammar<Value>, acceptsReference: Bool = false, isRequired: Bool = false,
    unless alternatives: [String] = [], beside companions: [String] = [], summary: String,
    defaultDescription: String? = nil, effect: Effect? = nil, example: String
  ) {
    grammar = type.parsedGrammar
    field = Field(
      name, type: grammar.schemaType(acceptingReference: acceptsReference), isRequired: isRequired,
      unless: alternatives, beside: companions, summary: summary,
      default: defaultDescription.map(Field.Default.described), effect: effect, example: example)
  }
}
