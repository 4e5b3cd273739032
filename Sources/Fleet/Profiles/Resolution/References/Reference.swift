internal import YAMLSources

/// A one-key map that stands for a value.
enum Reference {
  /// Whether a mapping is a reference: its telling key is one, names something, and there is no key but that
  /// one's.
  static func isReference(_ entries: [YAMLEntry]) -> Bool {
    guard let leading = leadingEntry(entries), let schema = ReferenceKeys.variant(startedBy: leading.key)
    else {
      return false
    }
    guard let word = leading.value.scalarText, entries.allSatisfy({ schema.field(named: $0.key) != nil })
    else {
      return false
    }
    // A table of a program that has both keys is none.
    if leading.key == ReferenceKeys.address.name,
      let form = entries.first(where: { $0.key == ReferenceKeys.addressFormat.name })?.value.scalarText,
      !form.utf8.contains(UInt8(ascii: "{"))
    {
      return false
    }
    // `{port: 8080}` and `{file: /etc/x}` are what a program reads: no name looks like that.
    return word.utf8.first.map(Self.isLetter) ?? true
      && word.utf8.allSatisfy { Self.isLetter($0) || Self.isInner($0) }
  }

  static func isLetter(_ byte: UInt8) -> Bool {
    (65...90).contains(byte) || (97...122).contains(byte)
  }

  static func isInner(_ byte: UInt8) -> Bool { (48...57).contains(byte) || byte == 45 || byte == 95 }

  /// The entry that tells which reference it is: `each` and `leader` before `port`, which they have too.
  static func leadingEntry(_ entries: [YAMLEntry]) -> YAMLEntry? {
    entries.first { $0.key == ReferenceKeys.each.name || $0.key == ReferenceKeys.leader.name }
      ?? entries.first { ReferenceKeys.leadingKeys.contains($0.key) }
  }

  /// What `{name}` and its like stand for in a form.
  struct Words {
    var name: String?
    var host: String?
    var fqdn: String?
    var address: String?
    var port: String?

    subscript(placeholder: String) -> String? {
      switch placeholder {
      case "name": name
      case "host": host
      case "fqdn": fqdn
      case "address": address
      case "port": port
      default: nil
      }
    }
  }

  private static let (open, close) = (UInt8(ascii: "{"), UInt8(ascii: "}"))

  /// Whether `{word}` is in a form. The library's search for a text in a text prepares for long ones.
  static func form(_ form: String, has word: String) -> Bool {
    let bytes = form.utf8
    return bytes.indices.contains { index in
      guard bytes[index] == open else { return false }
      let rest = bytes[bytes.index(after: index)...]
      return rest.starts(with: word.utf8) && rest.dropFirst(word.utf8.count).first == close
    }
  }

  /// Puts words in place of `{name}` and its like; `nil` when there is no word for one.
  static func fill(_ form: String, _ words: Words) -> String? {
    let (text, missing) = replace(in: form, words) { $0 != close }
    return missing == nil ? text : nil
  }

  /// Puts words in place of `{name}` and its like in a text that may have braces of its own, around anything but one
  /// word; `missing` is the first such word without a value.
  static func insert(_ words: Words, into form: String) -> (text: String, missing: String?) {
    replace(in: form, words) { (97...122).contains($0) }
  }

  private static func replace(
    in form: String, _ words: Words, isOfWord: (UInt8) -> Bool
  ) -> (text: String, missing: String?) {
    var text: [UInt8] = []
    text.reserveCapacity(64)
    var missing: String?
    var rest = Array(form.utf8)[...]
    while let byte = rest.popFirst() {
      guard byte == open, case let word = rest.prefix(while: isOfWord), !word.isEmpty,
        rest.dropFirst(word.count).first == close
      else {
        text.append(byte)
        continue
      }
      let placeholder = String(decoding: word, as: UTF8.self)
      if let value = words[placeholder] { text += value.utf8 } else { missing = missing ?? placeholder }
      rest = rest.dropFirst(word.count + 1)
    }
    return (String(decoding: text, as: UTF8.self), missing)
  }

  /// The first thing with a brace that `fill` has no word for; a brace without its other half too.
  static func unknownPlaceholder(in form: String) -> String? {
    var rest = form[...]
    while let brace = rest.firstIndex(where: { $0 == "{" || $0 == "}" }) {
      guard rest[brace] == "{", let close = rest[brace...].firstIndex(of: "}") else {
        return String(rest[brace])
      }
      let word = String(rest[rest.index(after: brace)..<close])
      guard ReferenceKeys.placeholders.contains(word) else { return "{\(word)}" }
      rest = rest[rest.index(after: close)...]
    }
    return nil
  }
}
