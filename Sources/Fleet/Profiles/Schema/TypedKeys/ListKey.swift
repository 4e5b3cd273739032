internal import FleetModel

/// A profile key that takes a list of single values.
struct ListKey<Value: Sendable>: KeyDeclaration {
  /// What applies where no profile sets the key.
  enum Default {
    /// These values, as a profile would write them. `origin` is what `check --explain` calls them.
    case values([String], origin: String)
    /// Something that depends on other settings, in words for the manual.
    case described(String)
  }

  private(set) var field: Field
  /// What each value must look like, and how it is parsed.
  let grammar: ParsedGrammar<Value>
  /// The values that apply where no profile sets any.
  let defaultValues: [Sourced<Value>]

  /// Declares a key with from `minimum` to `maximum` values. The other parameters are those of `Field`.
  init(
    _ name: String, of type: some ValueGrammar<Value>, minimum: Int = 0, maximum: Int? = nil,
    isRequired: Bool = false, unless alternatives: [String] = [], beside companions: [String] = [],
    acceptsListOperators: Bool = true, needsExplicitReplacement: Bool = false, summary: String,
    default declaredDefault: Default? = nil, effect: Effect? = nil, example: String
  ) {
    let grammar = type.parsedGrammar
    let printedDefault: Field.Default?
    switch declaredDefault {
    case .values(let texts, let origin):
      defaultValues = texts.map { grammar.parseDefault($0, named: origin) }
      printedDefault = .value("[\(texts.joined(separator: ", "))]")
    case .described(let words): (defaultValues, printedDefault) = ([], .described(words))
    case nil: (defaultValues, printedDefault) = ([], nil)
    }
    self.grammar = grammar
    field = Field(
      name, type: .list(.scalar(grammar.scalarType), minimum: minimum, maximum: maximum),
      isRequired: isRequired, unless: alternatives, beside: companions,
      acceptsListOperators: acceptsListOperators, needsExplicitReplacement: needsExplicitReplacement,
      summary: summary, default: printedDefault, effect: effect, example: example)
  }

  /// Returns the same key for a place in which it has another effect.
  func with(_ effect: Effect) -> ListKey {
    var key = self
    key.field = field.with(effect)
    return key
  }
}
