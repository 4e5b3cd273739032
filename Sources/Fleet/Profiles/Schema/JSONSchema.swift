public import Encodings

/// The JSON Schema (draft 2020-12) of profiles, printed from the table the decoder uses.
public enum JSONSchema {
  /// One schema for all kinds of file: editors choose by the key a file starts with.
  public static var document: JSONValue {
    var definitions = SchemaDefinitions()
    let documents =
      DocumentKind.allCases.map { kind in
        JSONValue.Member(kind.rawValue, definitions.document(kind.schema, isComposed: kind != .service))
      } + [JSONValue.Member("settings", definitions.document(SettingsKeys.schema, isComposed: false))]
    let reference = JSONValue.Member(
      "reference",
      .object(["oneOf": .array(ReferenceKeys.variants.map { definitions.document($0, isComposed: false) })])
    )
    let shared = [
      reference, JSONValue.Member("content", SchemaDefinitions.content),
      JSONValue.Member("single-word", SchemaDefinitions.singleWord),
      JSONValue.Member("literal", SchemaDefinitions.literal),
    ]
    return .object([
      "$schema": .string("https://json-schema.org/draft/2020-12/schema"),
      "title": .string("imagegen profile"),
      "description": .string("A fleet, service, role or node, or the settings of a project."),
      "type": .string("object"),
      "oneOf": .array(documents.map { SchemaDefinitions.reference($0.key) }),
      "$defs": .object(documents + shared + definitions.members),
    ])
  }
}

/// Describes each mapping of the language once; wherever it may stand is a `$ref`.
private struct SchemaDefinitions {
  private(set) var members: [JSONValue.Member] = []

  static func reference(_ name: String) -> JSONValue {
    .object(["$ref": .string("#/$defs/\(name)")])
  }

  static let content = JSONValue.object([
    "anyOf": .array([
      .object(["type": .strings(["string", "number", "boolean", "null"])]),
      .object(["type": .string("array"), "items": reference("content")]),
      .object(["type": .string("object"), "additionalProperties": reference("content")]),
    ])
  ])

  /// A value that may stand for a list of one; see `ScalarType.acceptsInPlaceOfList`.
  static let singleWord: JSONValue = .object([
    "type": .strings(["string", "number"]),
    "pattern": .string("^[^\\s,]+$"),
    "not": .object(["enum": .strings(Grammar.booleanSpellings.keys.sorted())]),
  ])

  /// An argument or a variable that is meant as written; see `ScalarType.isArgument`.
  static let literal: JSONValue = .object([
    "type": .string("object"),
    "properties": .object([
      "literal": .object([
        "description": .string("Text whose `$` and `%` are meant for the program."),
        "type": .strings(["string", "number", "boolean"]),
      ])
    ]),
    "required": .strings(["literal"]),
    "additionalProperties": .bool(false),
  ])

  /// A whole file, or a reference. What other files may add it need not have, but its own name it must.
  mutating func document(_ object: ObjectSchema, isComposed: Bool) -> JSONValue {
    schema(of: object, isComposed: isComposed, isDocument: true)
  }

  /// The definition of a mapping, which is added where there is none like it.
  private mutating func reference(to object: ObjectSchema, isComposed: Bool) -> JSONValue {
    let schema = schema(of: object, isComposed: isComposed, isDocument: false)
    if let known = members.first(where: { $0.value == schema }) { return Self.reference(known.key) }
    let words = object.title.lowercased().filter { !"`'".contains($0) }.split(separator: " ")
    let title = words.drop { ["a", "an", "the"].contains($0) }.joined(separator: "-")
    let taken = Set(
      members.map(\.key) + DocumentKind.allCases.map(\.rawValue) + ["settings", "reference", "content"])
    let names = [title, "partial-" + title] + (2...99).map { "\(title)-\($0)" }
    let name = names.first { !taken.contains($0) } ?? title
    members.append(JSONValue.Member(name, schema))
    return Self.reference(name)
  }

  private mutating func schema(of object: ObjectSchema, isComposed: Bool, isDocument: Bool) -> JSONValue {
    var properties: [JSONValue.Member] = []
    for field in object.fields {
      let type = schema(of: field.type, isComposed: isComposed)
      let summary = field.summary + (field.documentedDefault.map { " Default: \($0.text)." } ?? "")
      properties.append(
        JSONValue.Member(
          field.name,
          described(type, summary, allowsNull: !field.isRequired && (isComposed || field.type.mayBeEmpty))))
      if isComposed, case .content = field.type {
        properties.append(
          JSONValue.Member(
            field.name + "+", described(type, "Changes keys of \(field.name).", allowsNull: false)))
      }
      if isComposed, field.acceptsReplaceOperator {
        properties.append(
          JSONValue.Member(
            field.name + "=", described(type, "Replaces all of \(field.name).", allowsNull: false)))
      }
      if isComposed, field.acceptsListOperators, field.type.isExtended {
        properties.append(
          JSONValue.Member(
            field.name + "+", described(type, "Adds entries to \(field.name).", allowsNull: false)))
        properties.append(
          JSONValue.Member(
            field.name + "-", described(type, "Removes entries from \(field.name).", allowsNull: false)))
      }
    }
    let needed = object.fields.filter { $0.isRequired && (!isComposed || isDocument) }
    let required = needed.filter { $0.alternatives.isEmpty }.map(\.name)
    let choices = needed.filter { !$0.alternatives.isEmpty }.map { anyKey([$0.name] + $0.alternatives) }
    let pairs: [JSONValue.Member] = needed.filter { !$0.companions.isEmpty }.map {
      JSONValue.Member($0.name, anyKey($0.companions))
    }
    return .object([
      "type": .string("object"),
      "properties": .object(properties),
      "required": required.isEmpty ? nil : .strings(required),
      "allOf": choices.isEmpty ? nil : .array(choices),
      "dependentSchemas": pairs.isEmpty ? nil : .object(pairs),
      "additionalProperties": .bool(false),
    ])
  }

  private func described(_ type: JSONValue, _ summary: String, allowsNull: Bool) -> JSONValue {
    let inner =
      allowsNull ? JSONValue.object(["anyOf": .array([type, .object(["type": .string("null")])])]) : type
    return .object([JSONValue.Member("description", .string(summary))] + (inner.members ?? []))
  }

  private mutating func schema(of type: SchemaType, isComposed: Bool) -> JSONValue {
    switch type {
    case .scalar(let scalar): schema(of: scalar)
    case .value(let scalar): .object(["anyOf": .array([schema(of: scalar), Self.reference("reference")])])
    case .content: Self.reference("content")
    case .list(let element, let minimum, let maximum):
      listSchema(of: element, minimum: minimum, maximum: maximum, isComposed: isComposed)
    case .additive(let scalar):
      anyOf(
        [SchemaType.scalar(scalar), .list(.scalar(scalar), minimum: 1)].map {
          schema(of: $0, isComposed: isComposed)
        })
    case .map(let key, let value):
      .object([
        "type": .string("object"),
        "propertyNames": .object([
          "pattern": key.pattern.map(JSONValue.string),
          "enum": key.choices.isEmpty ? nil : .strings(key.choices),
        ]),
        "additionalProperties": schema(of: value, isComposed: isComposed),
      ])
    case .object(let object): reference(to: object, isComposed: isComposed)
    case .variants(let objects): anyOf(objects.map { reference(to: $0, isComposed: isComposed) })
    case .either(let short, let long):
      anyOf([short, long].map { schema(of: $0, isComposed: isComposed) })
    }
  }

  private mutating func listSchema(of element: SchemaType, minimum: Int, maximum: Int?, isComposed: Bool)
    -> JSONValue
  {
    let item = schema(of: element, isComposed: isComposed)
    let list = JSONValue.object([
      "type": .string("array"),
      "items": item,
      "minItems": minimum > 0 ? .integer(minimum) : nil,
      "maxItems": maximum.map(JSONValue.integer),
      "uniqueItems": element.isUnique ? .bool(true) : nil,
    ])
    guard minimum <= 1, let scalar = element.scalarForm else { return list }
    let single = schema(of: .scalar(scalar), isComposed: isComposed)
    return switch scalar.listShorthand {
    case .word: anyOf([list, .object(["allOf": .array([single, Self.reference("single-word")])])])
    case .anyValue: anyOf([list, single])
    case .never: list
    }
  }

  private func anyOf(_ schemas: [JSONValue]) -> JSONValue { .object(["anyOf": .array(schemas)]) }

  private func anyKey(_ keys: [String]) -> JSONValue {
    anyOf(keys.map { .object(["required": .strings([$0])]) })
  }

  private func schema(of scalar: ScalarType) -> JSONValue {
    let canonical = canonicalSchema(of: scalar)
    if let pattern = scalar.alternativePattern {
      return anyOf([canonical, .object(["type": .string("string"), "pattern": .string(pattern)])])
    }
    if scalar.isArgument { return anyOf([canonical, Self.reference("literal")]) }
    guard !scalar.aliases.isEmpty else { return canonical }
    let words = scalar.aliases.keys.sorted()
    guard scalar.choices.isEmpty else { return .object(["enum": .strings(scalar.choices + words)]) }
    // A pattern keeps editors from offering every spelling. They read `true` and `false` as booleans.
    let pattern = "^(\(words.joined(separator: "|")))$"
    let strings = JSONValue.object(["type": .string("string"), "pattern": .string(pattern)])
    guard scalar.jsonType != .boolean else {
      let further = JSONValue.object(["enum": .strings(scalar.alternativeWords)])
      return anyOf([canonical, strings] + (scalar.alternativeWords.isEmpty ? [] : [further]))
    }
    let booleans = words.compactMap { Bool($0) }.map(JSONValue.bool)
    return anyOf([canonical, strings, .object(["enum": .array(booleans)])])
  }

  /// Editors read `2380` as a number and `0.1.0` as a string; profiles take both as text.
  private func canonicalSchema(of scalar: ScalarType) -> JSONValue {
    if !scalar.choices.isEmpty { return .object(["enum": .strings(scalar.choices)]) }
    switch scalar.jsonType {
    case .boolean: return .object(["type": .string("boolean")])
    case .integer:
      return .object([
        "type": .string("integer"),
        "minimum": scalar.range.flatMap { $0.lowerBound == .min ? nil : .integer($0.lowerBound) },
        "maximum": scalar.range.flatMap { $0.upperBound == .max ? nil : .integer($0.upperBound) },
      ])
    case .string:
      return .object([
        "type": .strings(scalar.pattern == nil ? ["string", "number", "boolean"] : ["string", "number"]),
        "pattern": scalar.valuePattern.map(JSONValue.string),
      ])
    }
  }
}
