internal import Diagnostics
internal import YAMLSources

/// Holds a document against its schema: every key, type and value, all problems at once. What lacks
/// is looked for once the document is composed, by `Completeness`.
struct SchemaValidation {
  /// Whether `key+`, `key-` and null mean something here.
  let isComposed: Bool
  /// The document's bytes, which show how a scalar is written.
  private let source: [UInt8]
  var report = Report()
  private(set) var canonicalForms: CanonicalForms = .init()
  /// Those of the keys that lead to the value at hand.
  private var examples: [(key: String, value: String)] = []

  init(isComposed: Bool, source: [UInt8]) {
    self.isComposed = isComposed
    self.source = source
  }

  mutating func validate(_ node: YAMLNode, as type: SchemaType, key: String) {
    switch type {
    case .scalar(let scalar): validate(node, as: scalar, key: key, takesReference: false)
    case .value(let scalar): validate(node, as: scalar, key: key, takesReference: true)
    case .content: validateContent(node, key: key)
    case .list(let element, let minimum, let maximum):
      validateList(node, of: element, minimum: minimum, maximum: maximum, key: key)
    case .additive(let scalar):
      if case .scalar = node.content {
        validate(node, as: .scalar(scalar), key: key)
      } else {
        validate(node, as: .list(.scalar(scalar), minimum: 1), key: key)
      }
    case .map(let keyType, let value): validateMap(node, key: keyType, value: value, name: key)
    case .object(let schema): validate(node, as: schema, key: key)
    case .variants(let schemas): validateVariants(node, schemas, key: key)
    case .either(let short, let long):
      if case .scalar = node.content {
        validate(node, as: short, key: key)
      } else {
        validate(node, as: long, key: key)
      }
    }
  }

  mutating func validate(_ node: YAMLNode, as schema: ObjectSchema, key: String) {
    guard case .mapping(let entries) = node.content else {
      return wrongType(node, expected: "a mapping that describes \(schema.title)", key: key)
    }
    for entry in entries {
      let (name, listOperator) = ListOperator.split(entry.key)
      guard let field = schema.field(named: name) else {
        unknownKey(entry, name: name, known: schema.fields.map(\.name), title: schema.title)
        continue
      }
      examples.append((name, field.example))
      defer { examples.removeLast() }
      if let listOperator {
        switch field.type {
        case .additive where isComposed,
          _ where isComposed && listOperator == .replace && field.acceptsReplaceOperator:
          validate(entry.value, as: field.type, key: name)
        case _ where listOperator == .replace: misplacedOperator(entry, name: name)
        case .list(let element, _, _) where isComposed && field.acceptsListOperators:
          validate(entry.value, as: .list(element, minimum: 1), key: entry.key)
        case .content where isComposed && listOperator == .add: validateAddition(entry.value, key: entry.key)
        default: misplacedOperator(entry, name: name)
        }
      } else if isComposed, case .content = field.type, case .mapping(let content) = entry.value.content,
        !Reference.isReference(content)
      {
        validateAddition(entry.value, key: entry.key)
      } else if !(isComposed && entry.value.isUnset && !field.isRequired),
        !(entry.value.isLeftOut && !field.isRequired && field.type.mayBeEmpty)
      {
        validate(entry.value, as: field.type, key: name)
      }
    }
    reportTwoWays(entries, in: schema)
  }

  private mutating func validate(
    _ node: YAMLNode, as declared: ScalarType, key: String, takesReference: Bool
  ) {
    let scalar = declared.grammarForKey?(key) ?? declared
    switch node.content {
    case .scalar(let written, let isPlain):
      let line = isPlain ? written : removingFinalLineBreaks(from: written, at: node.span, for: scalar)
      let text = scalar.canonicalForm(of: line, isPlain: isPlain)
      if text != written { canonicalForms.spellings[node.span] = text }
      let isAcceptedText = {
        scalar.alternativeWords.contains(text)
          || scalar.alternativePattern != nil && Grammar.decimal(text) == nil && scalar.accepts(text)
      }
      if scalar.jsonType != .string, !isPlain, !isAcceptedText() {
        report.add(
          Diagnostic(
            ProfileRules.wrongType, "\(key) is a string; expected \(scalar.expected), without quotes",
            at: node.span,
            help: scalar.accepts(text) ? "remove the quotes" : ContainerHabits.help(for: node, of: key)))
      } else if node.isNull {
        invalid(node, "\(key) has no value", help: help(onAbsence: text), scalar)
      } else if !scalar.accepts(text) {
        let refusal = scalar.refusal?(text)
        invalid(
          node, "\(quoted(text)) \(refusal?.cause ?? "is not \(scalar.expected)")",
          help: ContainerHabits.help(for: node, of: key) ?? UnitHabits.help(for: text, of: key) ?? refusal?
            .help
            ?? Repair.help(for: text, scalar), scalar)
      } else if takesReference {
        reportPlaceholder(in: text, node)
      } else if let warning = scalar.warning?(text, node.span) {
        report.add(warning)
      }
    case .mapping(let entries) where scalar.isArgument && entries.count == 1 && entries[0].key == "literal":
      guard entries[0].value.scalarText != nil else {
        return wrongType(entries[0].value, expected: scalar.expected, key: "literal")
      }
      canonicalForms.literals.insert(node.span)
      validate(entries[0].value, as: scalar, key: key, takesReference: false)
    case .mapping where takesReference: validateReference(node)
    case .mapping, .sequence: wrongType(node, expected: scalar.expected, key: key)
    }
  }

  /// Removes the line breaks that `|` and `>` leave at the end of a text, if the grammar takes a single line.
  /// A `\n` between quotes was typed on purpose, so it stays.
  private func removingFinalLineBreaks(from text: String, at span: Span, for scalar: ScalarType) -> String {
    guard text.utf8.last == UInt8(ascii: "\n"), scalar.acceptsBlockScalar, !scalar.accepts(text),
      source.indices.contains(Int(span.start)), "|>".utf8.contains(source[Int(span.start)])
    else { return text }
    return String(text.reversed().drop { $0 == "\n" }.reversed())
  }

  private func help(onAbsence text: String) -> String {
    if !text.isEmpty { return "quote it if you mean the word itself" }
    return isComposed
      ? "add a value, or write null to unset an earlier one" : "add a value, or remove the key"
  }

  // MARK: Lists and mappings

  private mutating func validateList(
    _ node: YAMLNode, of element: SchemaType, minimum: Int, maximum: Int?, key: String
  ) {
    if minimum <= 1, let scalar = element.scalarForm, let text = node.scalarText, !node.isNull,
      scalar.acceptsInPlaceOfList(text)
    {
      canonicalForms.singleElementLists.insert(node.span)
      return validate(node, as: element, key: key)
    }
    guard case .sequence(let elements) = node.content else {
      let help =
        node.isNull || node.scalarText == nil ? nil : "write the values in brackets, with commas between them"
      return wrongType(node, expected: "a list", key: key, defaultHelp: help)
    }
    if elements.count < minimum || elements.count > maximum ?? Int.max {
      let count = { (number: Int) in number == 1 ? "one element" : "\(number) elements" }
      let wanted = maximum == minimum ? count(minimum) : "at least " + count(minimum)
      report.add(Diagnostic(ProfileRules.elementCount, "\(key) needs \(wanted)", at: node.span))
    }
    for item in elements { validate(item, as: element, key: key) }
    if element.isUnique { reportRepeated(elements, key: key) }
    if element.isArgument { report.merge(ArgumentBoundaryCheck.report(on: elements)) }
  }

  private mutating func reportRepeated(_ elements: [YAMLNode], key: String) {
    var first: [String: Span] = [:]
    for element in elements {
      guard let word = canonicalForms.spellings[element.span] ?? element.scalarText else { continue }
      if let span = first[word] {
        report.add(
          Diagnostic(
            ProfileRules.listedTwice, "duplicate entry \(quoted(word)) in \(key)", at: element.span,
            related: [Label("first listed here", at: span)], help: "remove one of the two"))
      } else {
        first[word] = element.span
      }
    }
  }

  private mutating func validateMap(_ node: YAMLNode, key: ScalarType, value: SchemaType, name: String) {
    guard case .mapping(let entries) = node.content else {
      return wrongType(node, expected: "a mapping", key: name)
    }
    for (index, entry) in entries.enumerated() {
      let (entryName, listOperator) = key.keepsListOperator ? (entry.key, nil) : ListOperator.split(entry.key)
      if index > 0, !value.mayBeEmpty, let error = ArgumentBoundaryCheck.splitValue(at: index, in: entries) {
        report.add(error)
        continue
      }
      if listOperator != nil, key.accepts(entryName) {
        guard isComposed, listOperator != .replace, case .list = value else {
          misplacedOperator(entry, name: entryName)
          continue
        }
      } else if !key.accepts(entry.key) {
        let help =
          suggestion(for: entry.key, among: key.choices) ?? Repair.hyphenationHelp(for: entry.key, as: key)
        report.add(
          Diagnostic(
            ProfileRules.invalidValue, "\(quoted(entry.key)) is not \(key.expected)", at: entry.keySpan,
            help: help ?? exampleHelp))
      }
      if isComposed, listOperator == nil, entry.value.isUnset { continue }
      if entry.value.isLeftOut, value.mayBeEmpty { continue }
      validate(entry.value, as: value, key: entry.key)
    }
    if !key.keepsListOperator { reportTwoWays(entries) }
  }

  /// A key beside its own `key+`: which of them is first is no question anybody should have.
  private mutating func reportTwoWays(_ entries: [YAMLEntry], in schema: ObjectSchema? = nil) {
    guard isComposed else { return }
    for entry in entries {
      let (name, listOperator) = ListOperator.split(entry.key)
      guard let listOperator else { continue }
      var wholeListKeys = [name]
      if listOperator != .replace, schema?.field(named: name)?.needsExplicitReplacement == true {
        wholeListKeys.append(name + "=")
      }
      guard let plain = entries.first(where: { wholeListKeys.contains($0.key) }) else { continue }
      report.add(
        Diagnostic(
          ProfileRules.exclusiveKeys, "\(entry.key) and \(plain.key) cannot be combined", at: entry.keySpan,
          related: [Label("\(plain.key) is here", at: plain.keySpan)],
          help: "write either the whole list or only the additions"))
    }
  }

  private mutating func validateVariants(_ node: YAMLNode, _ schemas: [ObjectSchema], key: String) {
    guard case .mapping(let entries) = node.content else {
      return wrongType(node, expected: "a mapping", key: key)
    }
    let leading = schemas.compactMap { $0.fields.first?.name }
    let present = entries.filter { leading.contains($0.key) && !(isComposed && $0.value.isUnset) }
    guard let first = present.first, let schema = schemas.first(where: { $0.fields.first?.name == first.key })
    else {
      return validatePartialVariant(entries, schemas)
    }
    if present.count > 1 {
      let isPort = present.allSatisfy { $0.key == PortKeys.tcp.name || $0.key == PortKeys.udp.name }
      let help = isPort ? "declare two ports, one for each protocol" : "remove one of them"
      report.add(
        Diagnostic(
          ProfileRules.exclusiveKeys, "\(present[1].key) and \(first.key) cannot be combined",
          at: present[1].keySpan,
          related: [Label("\(first.key) is here", at: first.keySpan)], help: help))
    }
    let others = Set(leading).subtracting([first.key])
    let rest = YAMLNode(content: .mapping(entries.filter { !others.contains($0.key) }), span: node.span)
    validate(rest, as: schema, key: key)
  }

  /// A part of a variant whose telling key stands where it is composed with.
  private mutating func validatePartialVariant(_ entries: [YAMLEntry], _ schemas: [ObjectSchema]) {
    for entry in entries {
      let (name, listOperator) = ListOperator.split(entry.key)
      guard let field = schemas.compactMap({ $0.field(named: name) }).first else {
        let known = schemas.flatMap { $0.fields.map(\.name) }
        unknownKey(
          entry, name: name, known: known.uniqued,
          title: schemas.map(\.title).uniqued.joined(separator: " or "))
        continue
      }
      if listOperator != nil {
        guard isComposed, listOperator != .replace, case .list = field.type else {
          misplacedOperator(entry, name: name)
          continue
        }
      }
      examples.append((name, field.example))
      defer { examples.removeLast() }
      if !(isComposed && entry.value.isUnset) { validate(entry.value, as: field.type, key: name) }
    }
  }

  // MARK: Findings

  mutating func unknownKey(_ entry: YAMLEntry, name: String, known: [String], title: String) {
    report.add(
      Diagnostic(
        ProfileRules.unknownKey, "unknown key \(quoted(name)) in \(title)", at: entry.keySpan,
        help: ContainerHabits.help(forUnknown: name, in: title) ?? DiskKeyAdvice.help(
          forUnknown: name, in: title)
          ?? suggestion(for: name, among: known)))
  }

  private mutating func misplacedOperator(_ entry: YAMLEntry, name: String) {
    let place =
      entry.key.hasSuffix("=")
      ? "inherited services, packages, ssh keys, modules and file contents" : "lists that are merged"
    report.add(
      Diagnostic(
        ProfileRules.misplacedOperator, "\(quoted(entry.key)) only works on \(place)",
        at: entry.keySpan,
        help: "write \(name) instead"))
  }

  mutating func wrongType(_ node: YAMLNode, expected: String, key: String, defaultHelp: String? = nil) {
    let found = node.isNull ? "\(key) has no value" : "\(key) is \(node.kindName)"
    let help =
      node.hidesMapping
      ? "replace the no-break space after the `:` with a normal space"
      : ContainerHabits.help(for: node, of: key) ?? defaultHelp
    report.add(
      Diagnostic(ProfileRules.wrongType, "\(found); expected \(expected)", at: node.span, help: help))
  }

  private mutating func invalid(_ node: YAMLNode, _ message: String, help: String?, _ scalar: ScalarType) {
    var help =
      help
      ?? (scalar.choices.isEmpty || node.isNull
        ? nil : suggestion(for: node.scalarText ?? "", among: scalar.choices))
    if let range = scalar.range, let text = node.scalarText, Grammar.decimal(text) != nil,
      range.lowerBound > Int.min
    {
      help = "use a number from \(range.lowerBound) to \(range.upperBound)"
    }
    report.add(Diagnostic(ProfileRules.invalidValue, message, at: node.span, help: help ?? exampleHelp))
  }

  /// The help for a value of which nobody can tell what was meant.
  private var exampleHelp: String? {
    examples.last.map { "use a value like the one in `\($0.key): \($0.value)`" }
  }

  func suggestion(for word: String, among known: [String]) -> String? {
    if let nearest = Suggestion.nearest(to: word, in: known) { return "did you mean \(nearest)?" }
    return known.isEmpty ? nil : "known: " + known.joined(separator: ", ")
  }

  func quoted(_ text: String) -> String {
    text.utf8.count > 60 ? "\"\(text.prefix(57))…\"" : "\"\(text)\""
  }
}

extension [String] {
  /// Each element once, in order.
  var uniqued: [String] {
    var seen = Set<String>()
    return filter { seen.insert($0).inserted }
  }
}

/// `key+` adds to what was composed so far, `key-` takes away from it, `key=` stands for all of it.
enum ListOperator {
  case add, remove, replace

  /// The key without its operator.
  static func split(_ key: String) -> (name: String, listOperator: ListOperator?) {
    switch key.utf8.last {
    case UInt8(ascii: "+"): (String(key.dropLast()), .add)
    case UInt8(ascii: "-"): (String(key.dropLast()), .remove)
    case UInt8(ascii: "="): (String(key.dropLast()), .replace)
    default: (key, nil)
    }
  }
}

extension YAMLNode {
  /// Whether this is null, written out: a value left out is mostly a forgotten one.
  var isUnset: Bool { isNull && scalarText != "" }

  /// Whether nothing follows the key, as where all entries are commented out.
  var isLeftOut: Bool { isNull && scalarText == "" }

  /// How messages call what stands there.
  var kindName: String {
    switch content {
    case .scalar: "a single value"
    case .sequence: "a list"
    case .mapping: "a mapping"
    }
  }
}
