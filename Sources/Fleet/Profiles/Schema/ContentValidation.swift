internal import Diagnostics
internal import YAMLSources

/// References, and the content of configuration files, which has no schema of its own.
extension SchemaValidation {
  mutating func validateReference(_ node: YAMLNode) {
    guard case .mapping(let entries) = node.content, let first = entries.first else {
      return wrongType(node, expected: "a single value or a reference", key: "the value")
    }
    guard let leading = Reference.leadingEntry(entries),
      let schema = ReferenceKeys.variant(startedBy: leading.key)
    else {
      let known = ReferenceKeys.variants.compactMap { $0.fields.first?.name }
      report.add(
        Diagnostic(
          ProfileRules.unknownKey, "unknown reference \(quoted(first.key))", at: first.keySpan,
          help: suggestion(for: first.key, among: known)))
      return
    }
    validate(node, as: schema, key: leading.key)
    report.merge(Completeness.report(on: node, as: schema))
    // Every reference that has a format calls its key `as`.
    guard let form = node[written: ReferenceKeys.addressFormat] else { return }
    if leading.key == ReferenceKeys.secretValue.name { return validateSecretForm(form) }
    if leading.key == ReferenceKeys.state.name {
      guard form.scalarText.map({ Reference.form($0, has: "path") }) == false else { return }
      return report.add(
        Diagnostic(
          ProfileRules.unknownPlaceholder, "the text does not contain {path}", at: form.span,
          help: "write it as \"{path}/main\""))
    }
    validateForm(form, hasOtherBraces: leading.key == ReferenceKeys.address.name)
  }

  /// Other braces are the program's own, as in JSON, unless they are placeholders of other references.
  private mutating func validateSecretForm(_ node: YAMLNode) {
    guard let form = node.scalarText else { return }
    if !Reference.form(form, has: "value") {
      report.add(
        Diagnostic(
          ProfileRules.invalidValue, "the text does not contain {value}", at: node.span,
          help: "write {value} where the secret belongs, or remove `as`"))
    } else if let word = ReferenceKeys.placeholders.first(where: { Reference.form(form, has: $0) }) {
      report.add(
        Diagnostic(
          ProfileRules.unknownPlaceholder, "{\(word)} is not replaced beside a secret", at: node.span,
          help: "write the \(word) itself; only {value} is replaced here"))
    }
  }

  /// What stands between braces in `as`, whether or not there is a peer to put in its place.
  private mutating func validateForm(_ node: YAMLNode, hasOtherBraces: Bool) {
    guard let form = node.scalarText else { return }
    let words = Reference.Words(name: "", host: "", fqdn: "", address: "", port: "")
    let unknown =
      hasOtherBraces
      ? Reference.insert(words, into: form).missing.map { "{\($0)}" } : Reference.unknownPlaceholder(in: form)
    guard let word = unknown else { return }
    report.add(
      Diagnostic(
        ProfileRules.unknownPlaceholder, "unknown placeholder \(quoted(word))", at: node.span,
        help: "known: " + ReferenceKeys.placeholders.map { "{\($0)}" }.joined(separator: ", ")))
  }

  /// What `toml+` puts over a file's content: there null removes a key.
  mutating func validateAddition(_ node: YAMLNode, key: String) {
    guard case .mapping(let entries) = node.content, !Reference.isReference(entries) else {
      return wrongType(node, expected: "a mapping", key: key)
    }
    for entry in entries where !entry.value.isUnset {
      if case .mapping(let inner) = entry.value.content, !Reference.isReference(inner) {
        validateAddition(entry.value, key: entry.key)
      } else {
        validateContent(entry.value, key: entry.key)
      }
    }
  }

  /// `{address}` where nothing is put in its place. Other programs have placeholders such as `{host}`, too: those are
  /// told by what else is in the text.
  mutating func reportPlaceholder(in text: String, _ node: YAMLNode) {
    guard text.utf8.contains(UInt8(ascii: "{")) else { return }
    let isOwn = Reference.unknownPlaceholder(in: text) == nil
    let words = isOwn ? ["address", "fqdn", "host", "port"] : ["address", "fqdn"]
    guard let word = words.first(where: { Reference.form(text, has: $0) }) else { return }
    let form = text.contains("\n") || text.utf8.count > 60 ? "…" : "\"\(text)\""
    report.add(
      Diagnostic(
        ProfileRules.literalPlaceholder, "{\(word)} is not replaced here", at: node.span,
        help: "write {address: PORT, as: \(form)}, with the name of one of the service's ports"))
  }

  mutating func validateContent(_ node: YAMLNode, key: String) {
    switch node.content {
    case .scalar(let text, let isPlain):
      if isPlain { validatePlain(text, node, key: key) }
      reportPlaceholder(in: text, node)
    case .sequence(let elements): for element in elements { validateContent(element, key: key) }
    case .mapping(let entries):
      if Reference.isReference(entries) {
        validateReference(node)
      } else {
        for entry in entries { validateContent(entry.value, key: entry.key) }
      }
    }
  }

  /// Without quotes a number or a truth keeps its type. What readers of YAML take for another value
  /// than is written here is refused.
  private mutating func validatePlain(_ text: String, _ node: YAMLNode, key: String) {
    if node.isNull {
      report.add(
        Diagnostic(
          ProfileRules.invalidValue, "\(key) has no value", at: node.span,
          help: "remove the key, or write \"\" for an empty string"))
    } else if PlainScalar.isAmbiguous(text) {
      report.add(
        Diagnostic(
          ProfileRules.ambiguousValue, "YAML readers disagree on \(quoted(text))", at: node.span,
          help: "quote it if it is a string; otherwise write true, false or a number without extra zeros"))
    } else if let value = PlainScalar.olderReading(of: text) {
      report.add(
        Diagnostic(
          ProfileRules.olderValue, "\(quoted(text)) is a string here, but \(value) in YAML 1.1",
          at: node.span,
          help: "write \(value), or quote the string: \"\(text)\""))
    }
  }
}

/// Texts without quotes that YAML 1.1, YAML 1.2 and JSON do not agree on, or that would lose their type.
enum PlainScalar {
  static func isAmbiguous(_ text: String) -> Bool {
    if ["Null", "NULL"].contains(text) { return true }
    if Grammar.decimal(text) != nil || isFraction(text) { return false }
    let bytes = Array(text.utf8)
    let unsigned = bytes.first == 43 || bytes.first == 45 ? bytes.dropFirst() : bytes[...]
    let word = String(decoding: unsigned, as: UTF8.self)
    if [".inf", ".Inf", ".INF", ".nan", ".NaN", ".NAN"].contains(word) { return true }
    if word.hasPrefix("0x") || word.hasPrefix("0o") {
      return word.utf8.count > 2 && word.utf8.dropFirst(2).allSatisfy(\.isHexadecimal)
    }
    return isNumber(unsigned)
  }

  /// A decimal fraction that has one spelling: `0.5`, `-12.25`, `1.0`, but not `1.50`, which may be a version. No more
  /// digits than a double keeps.
  static func isFraction(_ text: String) -> Bool {
    let parts = text.utf8.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
    guard parts.count == 2, text.utf8.count <= 17 else { return false }
    let whole = parts[0].first == UInt8(ascii: "-") ? parts[0].dropFirst() : parts[0]
    let rest = parts[1]
    return !whole.isEmpty && whole.allSatisfy(\.isDigit)
      && (whole.count == 1 || whole.first != UInt8(ascii: "0"))
      && !rest.isEmpty && rest.allSatisfy(\.isDigit) && (rest.count == 1 || rest.last != UInt8(ascii: "0"))
  }

  /// What YAML 1.1 makes of a text that is a string in YAML 1.2: a truth, a number with `_`, one to the base 60 or 2.
  static func olderReading(of text: String) -> String? {
    guard let first = text.utf8.first, text.utf8.count <= 24 else { return nil }
    let words = ["yes": "true", "y": "true", "on": "true", "no": "false", "n": "false", "off": "false"]
    if let truth = words[text.lowercased()],
      text == text.lowercased() || text.dropFirst() == text.dropFirst().lowercased()
        || text == text.uppercased()
    {
      return truth
    }
    let isNegative = first == UInt8(ascii: "-")
    let digits = text.utf8.dropFirst(isNegative || first == UInt8(ascii: "+") ? 1 : 0)
    guard let leading = digits.first, leading.isDigit else { return nil }
    let sign = isNegative ? "-" : ""
    if digits.starts(with: "0b".utf8) {
      return Int(String(decoding: digits.dropFirst(2).filter { $0 != 95 }, as: UTF8.self), radix: 2).map {
        sign + String($0)
      }
    }
    if digits.contains(95), digits.allSatisfy({ $0.isDigit || $0 == 95 }), leading != UInt8(ascii: "0") {
      return Int(String(decoding: digits.filter { $0 != 95 }, as: UTF8.self)).map { sign + String($0) }
    }
    let parts = digits.split(separator: UInt8(ascii: ":"), omittingEmptySubsequences: false)
    guard (2...3).contains(parts.count), leading != UInt8(ascii: "0") || parts[0].count == 1,
      parts.allSatisfy({ (1...9).contains($0.count) && $0.allSatisfy(\.isDigit) })
    else { return nil }
    let numbers = parts.compactMap { Int(String(decoding: $0, as: UTF8.self)) }
    guard numbers.dropFirst().allSatisfy({ $0 < 60 }) else { return nil }
    return sign + String(numbers.reduce(0) { $0 * 60 + $1 })
  }

  /// Digits with at most one point and an exponent, a digit among them.
  private static func isNumber(_ text: ArraySlice<UInt8>) -> Bool {
    let parts = text.split(maxSplits: 1, omittingEmptySubsequences: false) { $0 == 101 || $0 == 69 }
    guard let mantissa = parts.first, mantissa.contains(where: \.isDigit),
      mantissa.count(where: { $0 == 46 }) <= 1,
      mantissa.allSatisfy({ $0.isDigit || $0 == 46 })
    else { return false }
    guard parts.count == 2 else { return true }
    let exponent = parts[1].first == 43 || parts[1].first == 45 ? parts[1].dropFirst() : parts[1]
    return !exponent.isEmpty && exponent.allSatisfy(\.isDigit)
  }
}

extension UInt8 {
  fileprivate var isDigit: Bool { (48...57).contains(self) }
  fileprivate var isHexadecimal: Bool { isDigit || (65...70).contains(self) || (97...102).contains(self) }
}
