internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// `fill`: values in place of markers. One pass, so a value that looks like a marker stays as it is.
struct FileFilling {
  private struct Value {
    let entry: YAMLEntry
    let marker: [UInt8]
    let items: [String]
    let isList: Bool
  }

  /// A piece of a line: text, or the place of a value.
  private enum Piece {
    case text(ArraySlice<UInt8>)
    case value(Int)
  }

  static let marker: ScalarType = ScalarType("a text of one line") { !$0.isEmpty && Grammar.text.accepts($0) }

  /// The longest marker first: one may begin with another.
  private var values: [Value] = []
  private var used: Set<Int> = []
  private var report: Report = Report()

  static func fill(_ content: ConfigurationFile.Content, of file: YAMLNode, _ evaluation: inout Evaluation)
    -> ConfigurationFile.Content
  {
    guard case .text(let text) = content else {
      for entry in file.entries where entry.key == FileKeys.fill.name || entry.key == FileKeys.keep.name {
        evaluation.add(
          Diagnostic(
            ProfileRules.contradiction, "\(entry.key) only works with text or source", at: entry.keySpan,
            help: entry.key == FileKeys.fill.name
              ? "write the references in place of the values" : "write the file as `text`"))
      }
      return content
    }
    guard let entries = file[FileKeys.fill]?.entries, !entries.isEmpty else { return content }
    var filling: FileFilling = FileFilling()
    for entry in entries.sorted(by: { $0.key.utf8.count > $1.key.utf8.count }) {
      evaluation.checkSecretPath(filling: entry, into: text.value)
      filling.add(entry, evaluation.evaluateContent(quotingScalars(in: entry.value)))
    }
    let filled: String = filling.filled(Array(text.value.utf8))
    for finding in filling.report.diagnostics { evaluation.add(finding) }
    return .text(Sourced(filled, text.origin))
  }

  /// Makes values keep their spelling, because `True` and `true` differ in a file such as settings.py.
  private static func quotingScalars(in node: YAMLNode) -> YAMLNode {
    switch node.content {
    case .scalar(let text, _): YAMLNode(content: .scalar(text, isPlain: false), span: node.span)
    case .sequence(let elements): YAMLNode(content: .sequence(elements.map(quotingScalars)), span: node.span)
    case .mapping: node
    }
  }

  /// - Parameter value: `nil` if it has a finding already.
  private mutating func add(_ entry: YAMLEntry, _ value: ConfigurationValue?) {
    var (elements, isList): ([ConfigurationValue], Bool) = (value.map { [$0] } ?? [], false)
    if case .list(let inner, _)? = value { (elements, isList) = (inner, true) }
    let items: [String] = elements.compactMap(Self.text)
    if items.count < elements.count {
      refuse(
        ProfileRules.wrongType, "\(entry.key) needs a value, a reference or a list of them", entry,
        "remove the inner list or mapping")
    } else if items.contains(where: { $0.utf8.contains { $0 == 10 || $0 == 13 } }) {
      refuse(
        ProfileRules.invalidValue, "the value of \(entry.key) contains a line break", entry,
        "use a list, which repeats the line")
    }
    values.append(Value(entry: entry, marker: Array(entry.key.utf8), items: items, isList: isList))
  }

  private static func text(of value: ConfigurationValue) -> String? {
    switch value {
    case .text(let text), .fraction(let text): text.value
    case .integer(let number): "\(number.value)"
    case .boolean(let flag): "\(flag.value)"
    case .list, .table: nil
    }
  }

  private mutating func filled(_ text: [UInt8]) -> String {
    var lines: [[UInt8]] = []
    for line in text.split(separator: 10, omittingEmptySubsequences: false) {
      let pieces: [Piece] = pieces(of: line)
      let lists: [Int] = Set(
        pieces.compactMap { if case .value(let index) = $0, values[index].isList { index } else { nil } }
      ).sorted()
      if lists.count > 1 {
        refuse(
          ProfileRules.contradiction,
          "\(values[lists[0]].entry.key) and \(values[lists[1]].entry.key) are both lists, on one line",
          values[lists[1]].entry, "put all that differs into the `as` of one list, or give the other a `join`"
        )
      }
      for turn in 0..<(lists.first.map { values[$0].items.count } ?? 1) {
        lines.append(
          pieces.flatMap { piece -> [UInt8] in
            switch piece {
            case .text(let bytes): Array(bytes)
            case .value(let index):
              Array((values[index].items.dropFirst(values[index].isList ? turn : 0).first ?? "").utf8)
            }
          })
      }
    }
    for (index, value) in values.enumerated() where !used.contains(index) {
      refuse(
        ProfileRules.unknownPlaceholder, "the file does not contain \(value.entry.key)", value.entry,
        "correct the marker, or remove it")
    }
    return String(decoding: Array(lines.joined(separator: [10])), as: UTF8.self)
  }

  private mutating func pieces(of line: ArraySlice<UInt8>) -> [Piece] {
    var (pieces, start, place): ([Piece], Int, Int) = ([], line.startIndex, line.startIndex)
    while place < line.endIndex {
      guard let index = values.firstIndex(where: { line[place...].starts(with: $0.marker) }) else {
        place += 1
        continue
      }
      used.insert(index)
      pieces += [.text(line[start..<place]), .value(index)]
      place += values[index].marker.count
      start = place
    }
    return pieces + [.text(line[start...])]
  }

  private mutating func refuse(_ rule: Rule, _ message: String, _ entry: YAMLEntry, _ help: String) {
    report.add(Diagnostic(rule, message, at: entry.keySpan, help: help, severity: .error))
  }
}
