internal import Diagnostics
internal import SystemdUnits

/// A line of tmpfiles.d or sysusers.d.
struct ColumnLine {
  struct Column {
    /// Without quotes and escapes; as written where it has a template's tag.
    let text: String
    let span: Span
  }

  let file: CompanionFile
  let span: Span
  /// As written.
  let text: String
  /// The first six.
  private(set) var columns: [Column] = []
  /// What follows them, as written.
  private(set) var rest: Column?
  /// Whether a quote or an escape in the columns does not end.
  private(set) var isBroken: Bool = false

  /// A column that says something: `-` stands for the default.
  subscript(index: Int) -> Column? {
    index < columns.count && !["", "-"].contains(columns[index].text) ? columns[index] : nil
  }

  /// The lines that are not comments, and not for a build.
  static func all(of file: CompanionFile) -> [ColumnLine] {
    lines(of: file.text).map { ColumnLine($0, in: file) }
  }

  /// Whether a text is of a kind, and not a script or a description of one.
  static func areMost(of text: UnitSource, like kind: CompanionKind) -> Bool {
    let lines: [ArraySlice<UInt8>] = lines(of: text)
    let alike: Int = lines.count { line in
      let words: [ArraySlice<UInt8>] = line.split(maxSplits: 2) { $0 <= 0x20 }
      guard words.count > 1, words[0].dropFirst().allSatisfy("+!-=~^$?".utf8.contains),
        let type = words[0].first, let start = words[1].first
      else { return false }
      return kind == .sysusers
        ? "ugmr".utf8.contains(type) : start != UInt8(ascii: "=") && (0x41...0x7a).contains(type)
    }
    return alike > 0 && alike * 2 >= lines.count
  }

  private static func lines(of text: UnitSource) -> [ArraySlice<UInt8>] {
    let comments: [Range<Int>] =
      text.isTemplate ? text.elements.filter { $0.kind == .comment }.map(\.range) : []
    return text.bytes.split { $0 == 0x0a || $0 == 0x0d || $0 == 0 }.compactMap { line in
      guard let first = line.firstIndex(where: { $0 > 0x20 }),
        let last = line.lastIndex(where: { $0 > 0x20 }),
        line[first] != UInt8(ascii: "#")
      else { return nil }
      let next: Int = comments.partitioningIndex { $0.upperBound > first }
      return next < comments.count && comments[next].contains(first) ? nil : line[first...last]
    }
  }

  private init(_ line: ArraySlice<UInt8>, in file: CompanionFile) {
    // Every byte keeps its offset.
    let bytes: [UInt8] =
      String(validating: line, as: UTF8.self) == nil ? line.map { $0 < 0x80 ? $0 : 0x3f } : Array(line)
    (self.file, span, text) = (file, file.text.span(line.indices), String(decoding: bytes, as: UTF8.self))
    let masked: [UInt8] = file.text.isTemplate ? Array(TemplateLines.masked(text).utf8) : bytes
    let (words, problems) = UnitWords.split(
      String(decoding: masked, as: UTF8.self), file.kind == .tmpfiles ? .command : .paths)
    func column(_ range: Range<Int>, _ text: String?) -> Column {
      Column(
        text: text ?? String(decoding: bytes[range], as: UTF8.self),
        span: file.text.span(line.startIndex + range.lowerBound..<line.startIndex + range.upperBound))
    }
    columns = words.prefix(6).map { column($0.range, masked[$0.range] == bytes[$0.range] ? $0.text : nil) }
    if words.count < 6 {
      isBroken = problems.contains { if case .unknownEscape = $0 { false } else { true } }
    } else if let start = bytes[words[5].range.upperBound...].firstIndex(where: { $0 > 0x20 }) {
      rest = column(start..<bytes.count, nil)
    }
  }
}

extension ColumnLine.Column {
  /// Whether it is a number that a user or group may have.
  static func isID(_ text: some StringProtocol) -> Bool {
    UInt32(text).map { String($0) == text && $0 != 65535 && $0 != .max } ?? false
  }
}

extension Findings {
  /// The first column, if the line can be judged; reports a line that cannot be split.
  mutating func type(of line: ColumnLine, _ rule: Rule, example: String) -> ColumnLine.Column? {
    if line.file.text.isTemplate && TemplateLines.hasStatement(line.text) { return nil }
    if let first = line.columns.first,
      isOpen(name: first.text, in: line.file) || first.text.count > 2 && isOpen(first.text, in: line.file)
    {
      return nil
    }
    if line.text.unicodeScalars.first == "\u{feff}" {
      add(rule, "the file starts with a byte order mark", at: line.span, help: "save it as UTF-8 without one")
    } else if line.isBroken {
      add(
        rule, "a quote or an escape does not end", at: line.span,
        help: "close the quote; lines cannot be continued")
    } else if line.columns.count < 2 {
      add(rule, "the line has only one column", at: line.span, help: "write it like `\(example)`")
    } else {
      return line.columns[0]
    }
    return nil
  }

  /// A column that can be judged.
  func known(_ column: ColumnLine.Column?, _ line: ColumnLine) -> ColumnLine.Column? {
    column.flatMap { isOpen($0.text, in: line.file) ? nil : $0 }
  }

  /// - Parameter letters: The specifiers that the program has, each with the first version that may have it.
  mutating func checkSpecifiers(
    in column: ColumnLine.Column, _ letters: [Character: Int], _ rule: Rule, _ versions: VersionRules
  ) {
    var rest: Substring = column.text[...]
    while let percent = rest.firstIndex(of: "%"), let letter = rest[percent...].dropFirst().first {
      rest = rest[percent...].dropFirst(2)
      guard letter.isASCII, letter.isLetter || letter.isNumber else { continue }
      guard let since = letters[letter] else {
        return add(rule, "unknown specifier %\(letter)", at: column.span, help: "write %% for a percent sign")
      }
      require(since, for: "%\(letter)", at: column.span, versions)
    }
  }
}

/// Letters, each with the version that brought it.
func letters(_ groups: KeyValuePairs<Int, String>) -> [Character: Int] {
  Dictionary(uniqueKeysWithValues: groups.flatMap { version, letters in letters.map { ($0, version) } })
}
