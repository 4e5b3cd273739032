internal import Diagnostics
internal import SystemdUnits
internal import YAMLSources

/// Finds arguments that an unquoted comma has split, and items in which spaces have joined several arguments.
enum ArgumentBoundaryCheck {
  /// Options whose value is a script, which may contain spaces and other options.
  private static let scriptOptions: Set<String> = ["-c", "-e", "-g", "-ec", "-lc", "--command", "--eval"]

  /// Checks the items of one list, as they are written in one file.
  static func report(on items: [YAMLNode]) -> Report {
    var report = Report()
    // In a list without any space after its commas, a missing space says little.
    let isCompact = zip(items, items.dropFirst()).allSatisfy { isAdjacent($0.span, $1.span) }
    var start = 0
    while start < items.count {
      var end = start + 1
      while end < items.count, continuesArgument(items[start..<end], with: items[end], isCompact: isCompact) {
        end += 1
      }
      if end > start + 1 {
        report.add(splitArgument(items[start..<end]))
      } else if let warning = joinedArguments(items[start], after: items[..<start]) {
        report.add(warning)
      }
      start = end
    }
    return report
  }

  /// Returns an error if the entry at `index` is the rest of a value that an unquoted comma has split, as in `{A: b,c}`.
  static func splitValue(at index: Int, in entries: [YAMLEntry]) -> Diagnostic? {
    let entry = entries[index]
    let previous = entries[index - 1]
    guard entry.value.isLeftOut, entry.value.span.start == entry.keySpan.end, previous.value.plainText != nil,
      isAdjacent(previous.value.isLeftOut ? previous.keySpan : previous.value.span, entry.keySpan),
      let owner = entries[..<index].last(where: { !$0.value.isLeftOut })
    else { return nil }
    return Diagnostic(
      ProfileRules.invalidValue, "the comma before \(entry.key) ends the value of \(owner.key)",
      at: entry.keySpan, help: "put quotes around the whole value of \(owner.key)")
  }

  // MARK: Commas

  /// Returns whether nothing but a comma separates two items.
  private static func isAdjacent(_ first: Span, _ second: Span) -> Bool { second.start == first.end + 1 }

  private static func continuesArgument(_ parts: ArraySlice<YAMLNode>, with next: YAMLNode, isCompact: Bool)
    -> Bool
  {
    guard let first = parts.first?.plainText, let last = parts.last, let text = next.plainText,
      isAdjacent(last.span, next.span)
    else { return false }
    // A compiler passes the options after these to another tool.
    if ["-Wl", "-Wa", "-Wp"].contains(first) { return true }
    if text.hasPrefix("-") { return first.contains("=-") && !isCompact }
    if first.hasPrefix("-") {
      return first.contains(where: "= ".contains) || (first.contains(":") && !isCompact)
    }
    if isCompact { return first.contains("=") && !text.contains("=") && !text.hasPrefix("/") }
    // The first item of a command is its program.
    return parts.startIndex > 0 || first.contains("=")
  }

  private static func splitArgument(_ parts: ArraySlice<YAMLNode>) -> Diagnostic {
    let texts = parts.compactMap(\.plainText)
    let whole = texts.joined(separator: ",")
    let first = parts[parts.startIndex].span
    let span = Span(
      source: first.source, start: Int(first.start), end: Int(parts[parts.endIndex - 1].span.end))
    let items = separateArguments(in: whole) ?? [withoutInnerQuotes(whole)]
    return Diagnostic(
      InputRules.splitArgument, "\(whole) is split into \(texts.count) arguments at its commas", at: span,
      help: "write `\(YAMLScalar.items(items))`, or put a space after each comma that separates arguments")
  }

  /// Quotes inside a plain scalar mean nothing to YAML, and were meant for a shell.
  private static func withoutInnerQuotes(_ text: String) -> String {
    guard text.contains("=\"") || text.contains("='"), !text.contains("\\") else { return text }
    let (words, problems) = UnitWords.split(text, .command)
    return problems.isEmpty && words.count == 1 ? words[0].text : text
  }

  // MARK: Spaces

  private static func joinedArguments(_ item: YAMLNode, after earlier: ArraySlice<YAMLNode>) -> Diagnostic? {
    guard let text = item.plainText, text.contains(" "),
      !(earlier.last?.scalarText.map(takesScript) ?? false)
    else { return nil }
    let isProgram = earlier.isEmpty && text.hasPrefix("/")
    guard let arguments = separateArguments(in: text) ?? (isProgram ? words(in: text) : nil) else {
      return nil
    }
    return Diagnostic(
      InputRules.joinedArguments, "\"\(text)\" is one argument", at: item.span,
      help: "write `\(YAMLScalar.items(arguments))` as separate items, or quote it if it is one argument")
  }

  /// Returns the arguments of a text that contains an option and other words, or `nil` if it looks like one argument.
  private static func separateArguments(in text: String) -> [String]? {
    let words = words(in: text)
    guard let first = words.first, words.count > 1 else { return nil }
    if scriptOptions.contains(first), words.count > 2, !words.dropFirst().contains(where: isOption) {
      return [first, words.dropFirst().joined(separator: " ")]
    }
    let hasLaterOption = words.dropFirst().contains(where: isOption)
    // The value of `NAME=…` may be a list of options, and that of `--name=…` a sentence.
    let isSeveral =
      first.contains("=") ? isOption(first) && hasLaterOption : isOption(first) || hasLaterOption
    return isSeveral ? words : nil
  }

  private static func words(in text: String) -> [String] {
    let (words, problems) = UnitWords.split(text, .command)
    return problems.isEmpty ? words.map(\.text) : text.split(separator: " ").map(String.init)
  }

  private static func isOption(_ word: String) -> Bool {
    word.hasPrefix("-") && word.drop { $0 == "-" }.first?.isLetter == true
  }

  private static func takesScript(_ word: String) -> Bool {
    scriptOptions.contains(word) || ScriptArguments.isShellScriptOption(word)
  }
}

extension YAMLNode {
  /// The text of a scalar without quotes.
  fileprivate var plainText: String? {
    if case .scalar(let text, isPlain: true) = content { text } else { nil }
  }
}
