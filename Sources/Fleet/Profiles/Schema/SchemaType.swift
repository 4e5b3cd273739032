internal import Diagnostics

/// The grammar of a scalar: what a text must look like, in words and for the JSON Schema.
struct ScalarType: Sendable {
  /// How editors see it.
  enum JSONType: String, Sendable {
    case string, integer, boolean
  }

  /// Which single values may be written in place of a list of this type.
  enum ListShorthand: Sendable {
    /// A value without spaces and commas, which cannot be meant as several.
    case word
    /// Any value, because the grammar tells where one ends.
    case anyValue
    /// No value, because the list is a command line.
    case never
  }

  /// Why a text is refused, where "is not …" would name the wrong cause.
  struct Refusal: Sendable {
    /// The rest of a sentence that begins with the text.
    let cause: String
    let help: String
  }

  /// What is expected, for messages: "a size such as 512MiB".
  let expected: String
  /// How editors see it.
  let jsonType: JSONType
  /// An ECMA-262 pattern for editors; the check itself is `accepts`.
  let pattern: String?
  /// A pattern for the texts that are accepted besides the type's integers or `choices`.
  private(set) var alternativePattern: String?
  /// The words that are accepted besides `true` and `false`.
  private(set) var alternativeWords: [String] = []
  /// The words there are, where they are few.
  let choices: [String]
  /// Bounds of integers.
  let range: ClosedRange<Int>?
  /// Whether it names a thing, so that a list has no use for it twice.
  let isUnique: Bool
  /// Other spellings that a profile may use, each with the value that it stands for.
  let aliases: [String: String]
  /// Spellings that stand for another value only when they have no quotes.
  let unquotedAliases: [String: String]
  let listShorthand: ListShorthand
  /// Whether a final `+`, `-` or `=` belongs to a key of this type, and is not resolved when profiles are merged.
  let keepsListOperator: Bool
  /// Whether a program gets the text as an argument or a variable. It may then be written as `{literal: TEXT}`.
  private(set) var isArgument: Bool = false
  /// Returns the usual spelling of a text, such as a path without its final slash.
  let normalize: (@Sendable (String) -> String)?
  /// Returns the grammar for the value of one key, where the keys of a mapping take different values.
  let grammarForKey: (@Sendable (String) -> ScalarType)?
  /// Returns the cause for which a text is refused, if `expected` does not explain it.
  let refusal: (@Sendable (String) -> Refusal?)?
  /// Returns a warning about an accepted text that is probably a mistake.
  let warning: (@Sendable (String, Span) -> Diagnostic?)?
  /// What to do about a text that does not follow the grammar, where only this type knows.
  let help: (@Sendable (String) -> String?)?
  /// Whether the text follows the grammar.
  let accepts: @Sendable (String) -> Bool

  init(
    _ expected: String, _ jsonType: JSONType = .string, pattern: String? = nil,
    choices: [String] = [], range: ClosedRange<Int>? = nil, isUnique: Bool = false,
    aliases: [String: String] = [:], unquotedAliases: [String: String] = [:],
    listShorthand: ListShorthand = .word, keepsListOperator: Bool = false,
    normalize: (@Sendable (String) -> String)? = nil,
    grammarForKey: (@Sendable (String) -> ScalarType)? = nil,
    refusal: (@Sendable (String) -> Refusal?)? = nil,
    warning: (@Sendable (String, Span) -> Diagnostic?)? = nil,
    help: (@Sendable (String) -> String?)? = nil, accepts: @escaping @Sendable (String) -> Bool
  ) {
    self.help = help
    self.expected = expected
    self.jsonType = jsonType
    self.pattern = pattern
    self.choices = choices
    self.range = range
    self.isUnique = isUnique
    self.aliases = aliases
    self.unquotedAliases = unquotedAliases
    self.listShorthand = listShorthand
    self.keepsListOperator = keepsListOperator
    self.normalize = normalize
    self.grammarForKey = grammarForKey
    self.refusal = refusal
    self.warning = warning
    self.accepts = accepts
  }

  /// The same grammar, for a text that a program gets as an argument or a variable.
  var asArgument: ScalarType {
    var argument = self
    argument.isArgument = true
    return argument
  }

  /// Returns the same grammar, with a pattern that tells editors of its further texts.
  func withAlternative(pattern: String) -> ScalarType {
    var type = self
    type.alternativePattern = pattern
    return type
  }

  /// Returns the same grammar of booleans, and tells editors of its further words.
  func withAlternative(words: [String]) -> ScalarType {
    var type = self
    type.alternativeWords = words
    return type
  }

  /// Whether the text may be written after `|` or `>`, which end it with a line break.
  var acceptsBlockScalar: Bool { jsonType == .string && choices.isEmpty }

  /// The pattern for a value as editors read it, which includes the final line breaks of a block scalar.
  var valuePattern: String? {
    pattern.map { acceptsBlockScalar && $0.hasSuffix("$") ? $0.dropLast() + "\\n*$" : $0 }
  }

  /// Returns the form in which composition and decoding see a text. A text that is refused stays as it is.
  func canonicalForm(of written: String, isPlain: Bool) -> String {
    if let alias = aliases[written] ?? (isPlain ? unquotedAliases[written] : nil) { return alias }
    guard let normal = normalize?(written), normal != written, accepts(normal) else { return written }
    return normal
  }

  /// Returns whether a single value clearly means a list of one. `false` does not, since it may mean an empty list.
  func acceptsInPlaceOfList(_ text: String) -> Bool {
    switch listShorthand {
    case .word:
      !text.isEmpty && Grammar.booleanSpellings[text] == nil
        && !text.contains { $0.isWhitespace || $0 == "," }
    case .anyValue: true
    case .never: false
    }
  }
}

/// What may stand at a place in a profile. The decoder's checks, `imagegen schema` and the list of
/// known keys in messages all come from this one table.
indirect enum SchemaType: Sendable {
  /// One value.
  case scalar(ScalarType)
  /// One value, or a reference to one: `{port: raft}`.
  case value(ScalarType)
  /// Any scalar, list, mapping or reference: the content of a configuration file.
  case content
  /// Several of a kind; `maximum` where there is no use for more.
  case list(SchemaType, minimum: Int, maximum: Int? = nil)
  /// One value or several. Those of fleet, roles and node add up.
  case additive(ScalarType)
  /// Keys of a kind.
  case map(key: ScalarType, value: SchemaType)
  /// Known keys.
  case object(ObjectSchema)
  /// A mapping whose kind shows by which of some keys is there.
  case variants([ObjectSchema])
  /// A short form or a long one.
  case either(SchemaType, SchemaType)
}

/// The kinds of file there are in a fleet's folder.
public enum DocumentKind: String, CaseIterable, Sendable {
  case fleet, service, role, node

  /// The schema of the whole file.
  var schema: ObjectSchema {
    switch self {
    case .fleet: FleetKeys.schema
    case .service: ServiceKeys.document
    case .role: RoleKeys.schema
    case .node: NodeKeys.schema
    }
  }

  /// The folder the files are in; `nil` for the one that is `fleet.yaml`.
  var folder: String? {
    self == .fleet ? nil : rawValue + "s"
  }

  /// Whether values are composed with others, so that `key+`, `key-` and null mean something.
  var isComposed: Bool { self == .role || self == .node || self == .fleet }
}

extension SchemaType {
  /// Whether a mapping of this kind without any key makes sense, so that nothing after the key means that.
  var mayBeEmpty: Bool {
    switch self {
    case .map: true
    case .object(let schema): !schema.fields.contains(where: \.isRequired)
    case .scalar, .value, .content, .list, .additive, .variants, .either: false
    }
  }

  /// Whether `key+` and `key-` change it.
  var isExtended: Bool {
    switch self {
    case .list, .additive: true
    case .scalar, .value, .content, .map, .object, .variants, .either: false
    }
  }

  /// Whether a list of these is a command line.
  var isArgument: Bool {
    switch self {
    case .scalar(let scalar), .value(let scalar): scalar.isArgument
    default: false
    }
  }

  /// Whether a list of these has no use for one twice.
  var isUnique: Bool { scalarForm?.isUnique ?? false }

  /// The grammar of a single value, if that is the type or its short form.
  var scalarForm: ScalarType? {
    switch self {
    case .scalar(let scalar), .either(.scalar(let scalar), _): scalar
    default: nil
    }
  }
}
