internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// The ways in which stages evaluate a value of a profile.
extension Evaluation {
  /// Returns the text of a scalar or of what a reference stands for, or `nil` if it has an error. A list is joined by spaces.
  mutating func evaluateText(_ node: YAMLNode) -> Sourced<String>? {
    checkTypedReferences(in: node)
    return switch node.content {
    case .scalar(let text, _): Sourced(text, node.origin)
    case .mapping:
      switch evaluateReference(node) {
      case .text(let text)?: text
      case .integer(let number)?: number.map { String($0) }
      case .list(let elements, let origin)?:
        Sourced(
          elements.compactMap { if case .text(let text) = $0 { text.value } else { nil } }.joined(
            separator: " "), origin)
      case .fraction(let digits)?: digits
      case .boolean(let flag)?: flag.map { $0 ? "true" : "false" }
      case .table, nil: nil
      }
    case .sequence: nil
    }
  }

  /// Returns the text of a key that accepts a reference, or `nil` if the key is unset or has an error.
  mutating func evaluateText(of key: some ScalarKeyDeclaration, in mapping: YAMLNode) -> Sourced<String>? {
    mapping[written: key].flatMap { evaluateText($0, checkedAgainst: key.grammar.scalarType) }
  }

  /// Returns the text of a scalar or a reference. Validation cannot see a reference's value, so that is checked here.
  mutating func evaluateText(_ node: YAMLNode, checkedAgainst grammar: ScalarType) -> Sourced<String>? {
    guard let text = evaluateText(node) else { return nil }
    guard node.scalarText == nil, !grammar.accepts(text.value) else { return text }
    add(
      Diagnostic(
        ProfileRules.invalidValue, "\"\(text.value)\" is not \(grammar.expected)", at: node.span,
        related: text.span.flatMap { $0 == node.span ? nil : [Label("the value comes from here", at: $0)] }
          ?? [],
        help: "correct the value that the reference stands for, or refer to another"))
    return nil
  }

  /// Returns the content of a TOML or JSON file with its references replaced. Unquoted numbers and booleans keep their type.
  mutating func evaluateContent(_ node: YAMLNode) -> ConfigurationValue? {
    switch node.content {
    case .scalar(let text, let isPlain):
      if isPlain, let number = Grammar.decimal(text) { return .integer(Sourced(number, node.origin)) }
      if isPlain, PlainScalar.isFraction(text) { return .fraction(Sourced(text, node.origin)) }
      if isPlain, let flag = Grammar.truth(text) { return .boolean(Sourced(flag, node.origin)) }
      checkTypedReferences(in: node)
      return .text(Sourced(text, node.origin))
    case .sequence(let elements):
      var values: [ConfigurationValue] = []
      for element in elements {
        // A reference that gives a list inside a list gives its elements.
        guard let value = evaluateContent(element) else { continue }
        if case .list(let inner, _) = value, case .mapping = element.content {
          values += inner
        } else {
          values.append(value)
        }
      }
      return .list(values, node.origin)
    case .mapping(let entries):
      if Reference.isReference(entries), !isQuotedContent(node) { return evaluateReference(node) }
      reportNearReference(entries)
      var members: [(key: Sourced<String>, value: ConfigurationValue)] = []
      for entry in entries {
        checkSecretPath(entry.value, named: entry.key, .key)
        guard let value = evaluateContent(entry.value) else { continue }
        members.append((Sourced(entry.key, entry.origin), value))
      }
      return .table(members, node.origin)
    }
  }

  /// Returns whether a table such as `{file: "stdout"}` only looks like a reference: its value is quoted, and names nothing.
  private func isQuotedContent(_ node: YAMLNode) -> Bool {
    let entries = node.entries
    guard entries.count == 1, case .scalar(_, isPlain: false) = entries[0].value.content else { return false }
    return findErrors(inReference: node).diagnostics.contains {
      $0.code == ProfileRules.unknownReference.code
    }
  }

  /// Warns about a table that has a format in `as`, and so was meant as a reference, but has a key that none has.
  private mutating func reportNearReference(_ entries: [YAMLEntry]) {
    guard
      entries.contains(where: {
        $0.key == ReferenceKeys.eachFormat.name && $0.value.scalarText?.contains("{") == true
      }),
      let leading = Reference.leadingEntry(entries),
      let schema = ReferenceKeys.variant(startedBy: leading.key),
      let other = entries.first(where: { schema.field(named: $0.key) == nil })
    else { return }
    add(
      Diagnostic(
        ProfileRules.unknownReference,
        "{\(leading.key): …} has no key \(other.key), so it is written as a table",
        at: other.keySpan, help: Self.suggestName(for: other.key, among: schema.fields.map(\.name)),
        severity: .warning))
  }

  /// Returns the arguments for one item of a command: one, or one for each node if the item is an `each` that makes options.
  mutating func evaluateArguments(_ node: YAMLNode) -> [Sourced<String>] {
    guard node.contains(ReferenceKeys.each), !node.contains(ReferenceKeys.join),
      node[ReferenceKeys.eachFormat]?.value.hasPrefix("-") == true
    else {
      return evaluateText(node).map { [$0] } ?? []
    }
    guard case .list(let items, _)? = evaluateReference(node) else { return [] }
    return items.compactMap { if case .text(let text) = $0 { text } else { nil } }
  }
}
