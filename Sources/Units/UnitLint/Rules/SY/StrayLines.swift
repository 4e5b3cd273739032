import Diagnostics
import SystemdUnits
import UnitGraphs

/// SY009
enum MalformedSection {
  static let rule = Rule(
    "SY009", "malformed-section", .error,
    finds: "A section header without a closing bracket.",
    why: "systemd refuses the whole unit.",
    example: "[Unit]\nDescription=a\n[Service] # the daemon\nExecStart=/bin/true",
    instead: "[Unit]\nDescription=a\n# the daemon\n[Service]\nExecStart=/bin/true")

  static let unitRule = UnitRule(
    rule,
    .file { item, report in
      for element in item.source.elements where element.kind == .stray(.malformedSection) {
        report.add(
          item.finding(
            rule, "a section header must end with ']'; systemd refuses this file", at: element.text,
            help: "write only '[Name]' on the line", fix: breaking(element.text, in: item.source)))
      }
    })

  /// Puts what follows the bracket on a line of its own.
  private static func breaking(_ header: Range<Int>, in source: UnitSource) -> Fix? {
    guard let close = source.bytes[header].firstIndex(of: UInt8(ascii: "]")),
      let next = source.bytes[close + 1..<header.upperBound].firstIndex(where: { $0 > 0x20 })
    else { return nil }
    let isComment: Bool = "#;".utf8.contains(source.bytes[next])
    return Fix(isComment ? .safe : .unsafe, [.init(source.span(close + 1..<next), source.lineBreak)])
  }
}

/// SY010
enum SettingBeforeSection {
  static let rule = Rule(
    "SY010", "setting-before-section", .error,
    finds: "A setting before the first section header.",
    why: "systemd ignores it. A drop-in without a section header has no effect at all.",
    example: "MemoryMax=1G\n[Service]\nExecStart=/bin/true",
    instead: "[Service]\nMemoryMax=1G\nExecStart=/bin/true")

  static let unitRule = UnitRule(
    rule, traits: [.restsOnName, .restsOnFileStart],
    .file { item, report in
      guard item.source.assignments.first?.section == nil else { return }
      // Below a malformed header, SY009 says what is wrong.
      let header =
        item.source.elements.first { $0.kind == .stray(.malformedSection) }?.text.lowerBound ?? .max
      // One missing header is one mistake.
      for assignment in item.source.assignments.prefix(1)
      where assignment.section == nil && assignment.keyRange.lowerBound < header {
        let homes = DirectiveCatalogue.standard.directives(named: assignment.key).flatMap(\.sections)
        let home = homes.first { $0.isTaken(by: item.unit.name.type) }
        let start = assignment.keyRange.lowerBound
        report.add(
          item.finding(
            rule, "\(assignment.key)= is set before the first section header", at: assignment.keyRange,
            help: home.map { "add [\($0.rawValue)] above it" } ?? "move it into a section",
            fix: home.map { Fix(.unsafe, [.init(item.source.span(start..<start), "[\($0.rawValue)]\n")]) }))
      }
    })
}

/// SY011
enum LineWithoutEquals {
  static let rule = Rule(
    "SY011", "line-without-equals", .error,
    finds: "A line that is not a section header, comment or NAME=value setting.",
    why: "systemd ignores it. Often the previous line has lost its trailing backslash.",
    example: "[Service]\nExecStart=/bin/echo one\n  two",
    instead: "[Service]\nExecStart=/bin/echo one \\\n  two")

  /// How lines start that a here-document, Markdown, YAML or another language's comment leaves, and that hold no setting.
  private static let leftovers = ["EOF", "EOL", "EOT", "```", "---", "// "]

  static let unitRule = UnitRule(
    rule, traits: [.restsOnLineAbove],
    .file { item, report in
      var former: UnitSource.Element?
      for element in item.source.elements {
        guard element.kind != .blank, element.kind != .comment else { continue }
        let text = item.source.bytes[element.text]
        let isLeftover =
          element.kind == .stray(.missingEquals) && leftovers.contains { text.starts(with: $0.utf8) }
        defer { if !isLeftover { former = element } }
        switch element.kind {
        // One lost backslash or one pasted text is one mistake.
        case .stray(.missingEquals) where !isLeftover && former?.kind == element.kind: break
        case .stray(.missingEquals) where text.starts(with: ".include ".utf8):
          report.add(
            item.finding(
              rule, "systemd 246 and later ignore .include", at: element.text,
              help: "put your changes in a drop-in of the other unit"))
        case .stray(.missingEquals):
          report.add(
            item.finding(
              rule, "this line has no '='", at: element.text,
              help: isLeftover
                ? "remove the line"
                : "add a backslash to the end of the previous line, or turn this one into a comment"))
        case .stray(.missingKey):
          report.add(item.finding(rule, "this line has no name before '='", at: element.text))
        default: break
        }
      }
    })
}

/// SY022
enum UnreadableLine {
  static let rule = Rule(
    "SY022", "unreadable-line", .error,
    finds: "A line that is not valid UTF-8, or is longer than 1 MiB.",
    why: "systemd ignores a line that is not valid UTF-8, and refuses the whole unit if a line is too long.",
    // U+FFFE is no character to systemd, and a literal cannot spell it.
    example: "[Unit]\nDescription=" + String(decoding: [0xef, 0xbf, 0xbe] as [UInt8], as: UTF8.self)
      + "\n[Service]\nExecStart=/bin/true",
    instead: "[Unit]\nDescription=plain text\n[Service]\nExecStart=/bin/true")

  static let unitRule = UnitRule(
    rule,
    .file { item, report in
      for element in item.source.elements {
        switch element.kind {
        case .stray(.notUnicode):
          report.add(
            item.finding(
              rule, "systemd ignores this line, which is not valid UTF-8", at: element.text,
              help: "save the file as UTF-8"))
        case .stray(.tooLong):
          report.add(
            item.finding(
              rule, "the line is longer than 1 MiB; systemd refuses this file", at: element.text))
        default: break
        }
      }
    })
}
