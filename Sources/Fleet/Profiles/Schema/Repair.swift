/// What to do about a value that its grammar refuses but for a small thing.
enum Repair {
  /// The next step, where one of the usual slips is all that is wrong.
  static func help(for text: String, _ scalar: ScalarType) -> String? {
    if let help = scalar.help?(text) { return help }
    let plain = trimmed(String(String.UnicodeScalarView(text.unicodeScalars.map { isWide($0) ? " " : $0 })))
    if text.contains("\n") {
      let lines = text.split(whereSeparator: \.isNewline).map { trimmed(String($0)) }
      guard lines.allSatisfy(scalar.accepts) else { return nil }
      if lines.count == 1 { return "write the value on the line of its key, without `|`, `>` or `\\n`" }
      return scalar.isUnique
        ? "write each line as an item of its own"
        : "write it on one line, or after `>` without empty lines or further indentation"
    }
    if plain != text, scalar.accepts(plain) {
      return text.unicodeScalars.contains(where: isWide)
        ? "replace the no-break space" : "remove the space at the beginning or end"
    }
    if text.hasPrefix("/dev/") {
      // udev writes `_` for the spaces of a disk's name.
      let path = trimmed(text).replacing(" ", with: "_")
      let withoutSlash = String(path.reversed().drop { $0 == "/" }.reversed())
      if withoutSlash != text, scalar.accepts(withoutSlash) { return "did you mean \(withoutSlash)?" }
    }
    if let value = PlainScalar.olderReading(of: text), scalar.accepts(value) {
      return "did you mean \(value)?"
    }
    let isNumber = !text.isEmpty && text.utf8.allSatisfy { (48...57).contains($0) }
    let units = isNumber && !scalar.accepts("s") ? ["s", "GiB"].map { text + $0 } : []
    for meant in [text.lowercased()] + units where scalar.choices.isEmpty && meant != text {
      if scalar.accepts(meant) { return "did you mean \(meant)?" }
    }
    return hyphenationHelp(for: text, as: scalar)
  }

  /// Suggests hyphens in place of underscores if that makes the value valid.
  static func hyphenationHelp(for text: String, as scalar: ScalarType) -> String? {
    guard scalar.choices.isEmpty, text.contains("_"), text.first?.isLetter == true else { return nil }
    let hyphenated = text.lowercased().replacing("_", with: "-")
    return scalar.accepts(hyphenated) ? "use `\(hyphenated)`" : nil
  }

  private static func trimmed(_ text: String) -> String {
    String(text.drop(while: \.isWhitespace).reversed().drop(while: \.isWhitespace).reversed())
  }

  private static func isWide(_ scalar: Unicode.Scalar) -> Bool {
    scalar.value > 0x7f && scalar.properties.isWhitespace
  }
}
