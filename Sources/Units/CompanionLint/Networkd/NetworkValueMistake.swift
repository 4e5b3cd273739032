/// A mistake in a value for networkd that `SampledGrammar` cannot detect.
struct NetworkValueMistake {
  /// No interface can have these names, because each has a directory of its name in /proc/sys/net/ipv4/conf.
  private static let reservedInterfaceNames: Set<Substring> = ["all", "default", ".", ".."]

  let part: Substring
  let help: String

  /// Returns the first such mistake in the value of a key with this grammar.
  static func find(in value: String, grammar: SampledGrammar) -> Self? {
    let shapes = grammar.shapes
    let words = value.trimmingPrefix("!").split(whereSeparator: \.isWhitespace)
    let takesInterfaceNames = shapes.isSuperset(of: [.word, .negative]) && !shapes.contains(.path)
    if takesInterfaceNames, let name = words.first(where: reservedInterfaceNames.contains) {
      return Self(part: name, help: "use another name, because no interface can have this one")
    }
    if shapes.isSuperset(of: [.word, .quoted]), !shapes.contains(.unclosed), hasUnclosedQuote(value) {
      return Self(part: value[...], help: "close the quote, or remove it")
    }
    if shapes.contains(.mac), !shapes.contains(.word), let address = words.first(where: isOverlongMAC) {
      return Self(part: address, help: "write six groups of two digits, as in 52:54:00:12:34:56")
    }
    return nil
  }

  /// A value with a backslash passes, because only some keys let it escape a quote.
  private static func hasUnclosedQuote(_ value: String) -> Bool {
    var openQuote: Character?
    for character in value where character == "\"" || character == "'" {
      if openQuote == nil {
        openQuote = character
      } else if openQuote == character {
        openQuote = nil
      }
    }
    return openQuote != nil && !value.contains("\\")
  }

  private static func isOverlongMAC(_ word: Substring) -> Bool {
    let groups = word.split(separator: ":", omittingEmptySubsequences: false)
    return groups.count == 6 && groups.allSatisfy { !$0.isEmpty && $0.allSatisfy(\.isHexDigit) }
      && groups.contains { $0.count > 2 }
  }
}
