import Diagnostics
import SystemdUnits
import UnitGraphs

/// SY019, SY032
enum SpecifiersInText {
  static let rules = [formatRule, managerRule]

  static let format = Rule(
    "SY019", "specifier-in-format", .warning,
    finds: "A `%` sequence meant for date, printf, stat or a URL that is also a systemd specifier.",
    why: """
      systemd silently replaces it: in `%Y-%m-%d`, %Y becomes a directory, %m the machine ID and %d the \
      credentials directory.
      """,
    example: "[Service]\nType=oneshot\nExecStart=/bin/sh -c 'tar cf /srv/b-$(date +%Y-%m-%d).tar /etc'",
    instead: "[Service]\nType=oneshot\nExecStart=/bin/sh -c 'tar cf /srv/b-$(date +%%Y-%%m-%%d).tar /etc'",
    ignoreWhen: "You mean the systemd specifier.")

  static let manager = Rule(
    "SY032", "specifier-of-the-manager", .warning,
    finds: "%h, %u, %U, %g, %G or %s in a service with User=.",
    why: """
      They refer to the user that systemd runs as, not to User=. In a system service %h is /root and %u is \
      root.
      """,
    example: "[Service]\nUser=app\nExecStart=/bin/serverd --home %h",
    instead: "[Service]\nUser=app\nExecStart=/bin/serverd --home /home/app",
    ignoreWhen: "You mean root's own values.")

  static let formatRule = UnitRule(
    format, traits: [.restsOnKeptWords],
    .command { item, report in
      var before = String(item.program)
      for (text, range) in item.arguments.map({ ($0.text, $0.range) }) {
        defer { before = text }
        guard text.utf8.contains(UInt8(ascii: "%")) else { continue }
        let bytes = Array(text.utf8)
        let formats = FormatStrings.ranges(in: bytes, program: String(item.program), before: before)
        let offsets = Specifiers.offsets(in: text)
        let isInFormat = offsets.map { offset in formats.contains { $0.contains(offset) } }
        let letters = zip(offsets, isInFormat).filter(\.1).map { bytes[$0.0 + 1] }
        guard let letter = letters.first(where: { Specifiers.isKnown($0, version: 257) }) else { continue }
        report.add(
          item.setting.atValue(
            format, "systemd replaces %\(Character(Unicode.Scalar(letter))) before the program sees it",
            range,
            help: "write %% for each literal %",
            fix: fix(item.setting, range, doubling: isInFormat)))
      }
    })

  static let managerRule = UnitRule(
    manager,
    .units(having: [.user]) { item, report in
      guard case .named = item.account, item.runner != .user else { return }
      for (index, setting) in item.unit.settings.enumerated() {
        guard let kind = setting.kind, kind.expandsSpecifiers || setting.key == .workingDirectory,
          setting.section != .unit, setting.section != .install,
          setting.value.utf8.contains(UInt8(ascii: "%")),
          item.context.isAsked(item.unit.fragment(of: index))
        else { continue }
        let bytes = Array(setting.value.utf8)
        let offsets = Specifiers.offsets(in: setting.value)
        guard let offset = offsets.first(where: { Array("huUgGs".utf8).contains(bytes[$0 + 1]) }) else {
          continue
        }
        if kind == .exec, setting.value.hasPrefix("+") || setting.value.hasPrefix("!") { continue }
        let one = SettingCase(owner: item, index: index, setting: setting)
        report.add(
          one.atValue(
            manager, "%\(Character(Unicode.Scalar(bytes[offset + 1]))) refers to root here, not to User=",
            offset..<offset + 2, help: "write the value itself, or use %S, %N and StateDirectory="))
      }
    })

  /// `isDoubled` has an item for each specifier of the word.
  private static func fix(_ item: SettingCase, _ word: Range<Int>, doubling isDoubled: [Bool]) -> Fix? {
    let offsets = Specifiers.offsets(
      in: String(decoding: Array(item.setting.value.utf8)[word], as: UTF8.self))
    guard item.fragment.source != nil, offsets.count == isDoubled.count else { return nil }
    let edits = zip(offsets, isDoubled).filter(\.1).compactMap { offset, _ in
      item.fragment.span(item.setting, word.lowerBound + offset..<word.lowerBound + offset + 1).map {
        Fix.Edit($0, "%%")
      }
    }
    return edits.isEmpty ? nil : Fix(.unsafe, edits)
  }
}
