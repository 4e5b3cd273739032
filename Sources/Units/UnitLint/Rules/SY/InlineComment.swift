import Diagnostics
import SystemdUnits
import UnitGraphs

/// SY006, SY039
enum InlineComment {
  static let rule = Rule(
    "SY006", "inline-comment", .error,
    finds: "A `#` or `;` after a value. In unit files only whole lines can be comments.",
    why: "The comment becomes part of the value, which systemd then rejects.",
    example: "[Service]\nExecStart=/bin/true\nRestart=always # keep it up",
    instead: "[Service]\nExecStart=/bin/true\n# keep it up\nRestart=always")
  static let kept = Rule(
    "SY039", "comment-as-value", .warning,
    finds: "A `#` or `;` after a command, path or name. In unit files only whole lines can be comments.",
    why: "The comment becomes part of the path or name, or is passed to the program as arguments.",
    example: "[Service]\nExecStart=/bin/serverd\nRuntimeDirectory=server # for the socket",
    instead: "[Service]\nExecStart=/bin/serverd\n# for the socket\nRuntimeDirectory=server",
    ignoreWhen: "The program takes `#` as an argument.")

  static let unitRule = UnitRule(
    rule, splits: [kept], traits: [.spoilsValue],
    .setting { item, report in
      guard let kind = item.setting.kind, let start = start(of: item.setting.value, kind) else {
        return
      }
      let end = item.setting.value.utf8.count
      let bytes = Array(item.setting.value.utf8)
      let isDropped: Bool = isRejected(item, kind)
      // A single word that systemd accepts may be meant.
      guard isDropped || start > 0 || bytes.contains(0x20) else { return }
      // Without the comment, an empty value would reset the setting.
      let isSafe = isDropped && (start > 0 || item.setting.key?.isDependency == true)
      report.add(
        item.atValue(
          isDropped ? rule : kept,
          "the text from '\(Character(Unicode.Scalar(bytes[start])))' on becomes part of the value",
          start..<end,
          help: "move the comment to its own line"
            + (kind == .exec ? "; if the # is an argument, put it in quotes" : ""),
          fix: moving(start..<end, above: item, isSafe ? .safe : .unsafe)))
    })

  /// `nil` if the comment may hold more of the value: a further line, or a template's tag.
  private static func moving(
    _ comment: Range<Int>, above item: SettingCase, _ applicability: Fix.Applicability
  ) -> Fix? {
    guard let source = item.fragment.source, let assignment = item.setting.assignment,
      let line = source.element(withAssignment: assignment),
      let span = item.fragment.span(item.setting, comment), item.maskedValue == item.setting.value
    else { return nil }
    let text: ArraySlice<UInt8> = source.bytes[Int(span.start)..<Int(span.end)]
    guard !text.contains(0x0a), !text.contains(0x0d),
      let last = source.bytes[..<text.startIndex].lastIndex(where: { $0 != 0x20 && $0 != 0x09 }),
      // At the end of a line, it would join the next one.
      ![source.bytes[last], text.last].contains(UInt8(ascii: "\\"))
    else { return nil }
    let top: Int = line.range.lowerBound
    let indent: ArraySlice<UInt8> = source.bytes[top...].prefix { $0 == 0x20 || $0 == 0x09 }
    let moved: String = String(decoding: indent + text, as: UTF8.self) + source.lineBreak
    return Fix(
      applicability, [.init(source.span(top..<top), moved), .init(source.span(last + 1..<text.endIndex), "")])
  }

  /// Whether systemd drops the value, or the comment's words of a list.
  private static func isRejected(_ item: SettingCase, _ kind: DirectiveKind) -> Bool {
    [.units, .environ, .paths, .bindPaths, .syscalls, .families, .namespaces, .archs, .url].contains(kind)
      || item.setting.key == .onCalendar || InvalidValue.finding(in: item) != nil
  }

  /// Where a comment seems to start: at the start or behind a blank, outside of quotes. In command lines `;` separates
  /// commands and `#fff` may be meant, so only a `#` that stands alone counts there.
  private static func start(of value: String, _ kind: DirectiveKind) -> Int? {
    if kind == .string || kind == .label || !value.utf8.contains(where: isMark) { return nil }
    let bytes = Array(value.utf8)
    var quote: UInt8?
    for (index, byte) in bytes.enumerated() {
      if let open = quote {
        if byte == open { quote = nil }
      } else if byte == UInt8(ascii: "\"") || byte == UInt8(ascii: "'") {
        quote = byte
      } else if isMark(byte), index == 0 || bytes[index - 1] == 0x20 || bytes[index - 1] == 0x09 {
        let isAlone = index + 1 == bytes.count || bytes[index + 1] == 0x20
        guard kind == .exec || kind == .environ || kind == .other else {
          return index
        }
        if byte == UInt8(ascii: "#"), isAlone { return index }
      }
    }
    return nil
  }

  private static func isMark(_ byte: UInt8) -> Bool { byte == UInt8(ascii: "#") || byte == UInt8(ascii: ";") }
}
