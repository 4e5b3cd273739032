/// A key as the schema describes it. It is also the declaration of a key that holds a section, a map or one of several forms.
struct Field: KeyDeclaration {
  /// What applies where no profile sets a key.
  enum Default: Sendable {
    /// A value, as a profile would write it.
    case value(String)
    /// Something that depends on other settings, in words for the manual, with values in backticks.
    case described(String)

    /// The default as plain text.
    var text: String {
      switch self {
      case .value(let value): value
      case .described(let words): words.replacing("`", with: "")
      }
    }
  }

  let name: String
  let type: SchemaType
  /// Whether the key must be set once all profiles are merged.
  let isRequired: Bool
  /// The keys of the same mapping beside which it is not required.
  let alternatives: [String]
  /// The keys of the same mapping of which it needs one.
  let companions: [String]
  /// Whether `key+` and `key-` have an inherited list to change.
  let acceptsListOperators: Bool
  /// Whether a list that drops inherited items is reported unless it is written as `key=`.
  let needsExplicitReplacement: Bool
  /// What the key sets, in a sentence or two.
  let summary: String
  var documentedDefault: Default?
  /// A value as YAML. A test reads each example with the decoder.
  let example: String
  /// Where the key has an effect, or `nil` for wherever the key above it has one. A test sets each key on each target.
  private(set) var effect: Effect?

  var field: Field { self }

  init(
    _ name: String, type: SchemaType, isRequired: Bool = false, unless alternatives: [String] = [],
    beside companions: [String] = [], acceptsListOperators: Bool = true,
    needsExplicitReplacement: Bool = false,
    summary: String, default documentedDefault: Default? = nil, effect: Effect? = nil, example: String
  ) {
    self.name = name
    self.type = type
    self.isRequired = isRequired
    self.alternatives = alternatives
    self.companions = companions
    self.acceptsListOperators = acceptsListOperators
    self.needsExplicitReplacement = needsExplicitReplacement
    self.summary = summary
    self.documentedDefault = documentedDefault
    self.example = example
    self.effect = effect
  }

  /// Whether the key may be written as `key=` where profiles are merged.
  var acceptsReplaceOperator: Bool {
    switch type {
    case .content, .additive: true
    default: needsExplicitReplacement
    }
  }

  /// Returns the same key for a place in which it has another effect.
  func with(_ effect: Effect) -> Field {
    var field = self
    field.effect = effect
    return field
  }
}
