import Diagnostics
import SystemdUnits

/// SY024, SY026, SY027, SY029, SY033, SY045, SY046, SY047
enum ValueShapes {
  static let rules = [quotedRule, commaRule, emptyRule, typographicRule, bareNumberRule]

  static let quoted = Rule(
    "SY024", "quoted-value", .warning,
    finds: "Quotes around a value that systemd does not unquote.",
    why: "The quotes become part of the value: systemd looks for a user named \"app\", quotes included.",
    example: "[Service]\nUser=\"app\"\nExecStart=/bin/true",
    instead: "[Service]\nUser=app\nExecStart=/bin/true")
  static let quotedText = Rule(
    "SY046", "quoted-description", .note,
    finds: "Quotes around Description=.",
    why: "systemd shows the quotes in every message about the unit.",
    example: "[Unit]\nDescription=\"Web server\"\n[Service]\nExecStart=/bin/a\n",
    instead: "[Unit]\nDescription=Web server\n[Service]\nExecStart=/bin/a\n")
  static let quotedName = Rule(
    "SY045", "quoted-name", .error,
    finds: "Quotes around a word in a list of units, system calls or namespaces.",
    why: "systemd takes the quotes for a part of the name, and ignores it.",
    example: "[Service]\nExecStart=/bin/a\nSystemCallFilter=\"@system-service\"",
    instead: "[Service]\nExecStart=/bin/a\nSystemCallFilter=@system-service")

  static let comma = Rule(
    "SY026", "comma-in-list", .warning,
    finds: "A comma in a list. Unit files separate list items with spaces.",
    why: "The comma becomes part of a path or name, which then does not exist.",
    example: "[Service]\nExecStart=/bin/true\nReadWritePaths=/srv/a, /srv/b",
    instead: "[Service]\nExecStart=/bin/true\nReadWritePaths=/srv/a /srv/b",
    ignoreWhen: "The path really ends with a comma.")
  static let commaInNames = Rule(
    "SY047", "comma-in-names", .error,
    finds: "A comma in a list of system calls, address families, namespaces, architectures or variables.",
    why: "systemd takes the comma for a part of the name, and ignores it.",
    example: "[Service]\nExecStart=/bin/a\nRestrictAddressFamilies=AF_INET,AF_UNIX",
    instead: "[Service]\nExecStart=/bin/a\nRestrictAddressFamilies=AF_INET AF_UNIX")

  static let empty = Rule(
    "SY027", "empty-choice", .error,
    finds: "An empty value for a directive that cannot be reset, such as Type=, Restart= or PrivateTmp=.",
    why: "systemd logs a warning and keeps the previous value.",
    example: "[Service]\nExecStart=/bin/true\nRestart=",
    instead: "[Service]\nExecStart=/bin/true\nRestart=no")

  static let typographic = Rule(
    "SY029", "typographic-character", .warning,
    finds: """
      Curly quotes, long dashes in options, or non-breaking and invisible spaces, as word processors insert \
      them.
      """,
    why: """
      systemd and other programs treat them as ordinary letters, so they neither quote text nor mark \
      options.
      """,
    example: "[Service]\nExecStart=/bin/serverd \u{2013}\u{2013}port \u{201c}80\u{201d}",
    instead: "[Service]\nExecStart=/bin/serverd --port \"80\"",
    ignoreWhen: "The characters are part of text that the program displays.")

  static let bareNumber = Rule(
    "SY033", "bare-number-of-seconds", .note,
    finds: "A large time span without a unit. systemd reads it as seconds.",
    why: "A value meant as milliseconds lasts a thousand times too long.",
    example: "[Service]\nExecStart=/bin/true\nTimeoutStartSec=30000",
    instead: "[Service]\nExecStart=/bin/true\nTimeoutStartSec=30s",
    ignoreWhen: "You mean seconds. Add the unit anyway.")

  static let quotedRule = UnitRule(
    quoted, splits: [quotedName, quotedText],
    .setting { item, report in
      let value = item.setting.value
      guard let kind = item.setting.kind, value.utf8.contains(where: { $0 == 0x22 || $0 == 0x27 }),
        item.setting.section != .mount
      else { return }
      if keepsQuotes.contains(where: { $0 == item.setting.key }) {
        guard let quote = value.utf8.first, quote == 0x22 || quote == 0x27, value.utf8.count > 1,
          value.utf8.last == quote, !value.dropFirst().dropLast().utf8.contains(quote)
        else { return }
        report.add(
          item.atValue(
            item.setting.key == .description ? quotedText : quoted,
            "the quotes become part of the value", help: "remove them",
            fix: item.replacing(
              0..<value.utf8.count, by: String(value.dropFirst().dropLast()),
              InvalidValue.finding(in: item) == nil ? .unsafe : item.setting.mending)))
      } else if isPlainList(kind, item) {
        for word in UnitWords.split(value, .names).words where word.isQuoted && !word.text.isEmpty {
          report.add(
            item.atValue(
              item.setting.key == .supplementaryGroups ? quoted : quotedName,
              "the quotes become part of the name, so systemd ignores it", word.range,
              help: "remove them",
              fix: item.replacing(word.range, by: word.text, item.setting.mending)))
        }
      }
    })

  /// Directives with one value that are not unquoted.
  private static let keepsQuotes: [SettingKey] = [
    .user, .group, .description, .pidFile, .slice, .type, .restart, .uMask, .pamName, .busName,
    .workingDirectory,
    .rootDirectory, .environmentFile,
  ]

  /// Lists whose words are not unquoted; measured with `systemd-analyze verify`.
  private static func isPlainList(_ kind: DirectiveKind, _ item: SettingCase) -> Bool {
    switch kind {
    case .units: item.setting.section == .unit
    case .syscalls, .namespaces, .sockets: true
    default:
      item.setting.key == .supplementaryGroups || item.setting.key == .restartPreventExitStatus
        || item.setting.key == .restartForceExitStatus || item.setting.name == "SuccessExitStatus"
    }
  }

  static let commaRule = UnitRule(
    comma, splits: [commaInNames], traits: [.judgesValue],
    .setting { item, report in
      guard let kind = item.setting.kind else { return }
      let isName: Bool
      switch kind {
      case .paths: isName = false
      case .families, .boundingset, .syscalls, .namespaces, .archs: isName = true
      default:
        switch item.setting.key {
        case .supplementaryGroups, .passEnvironment, .unsetEnvironment: isName = true
        case .stateDirectory, .cacheDirectory, .logsDirectory, .runtimeDirectory, .configurationDirectory:
          isName = false
        default: return
        }
      }
      guard item.setting.value.utf8.contains(UInt8(ascii: ",")) else { return }
      // A comma in a comment is no separator; SY006 reports the comment.
      let words = UnitWords.split(item.setting.value, .names).words.prefix { !$0.text.hasPrefix("#") }
      for (position, word) in words.enumerated() where word.text.utf8.contains(UInt8(ascii: ",")) {
        let endsSo = word.text.utf8.last == UInt8(ascii: ",")
        guard isName || (endsSo && position + 1 < words.count) || word.text.contains(",/"), !word.isQuoted
        else {
          continue
        }
        let isDropped: Bool = isName && kind != .boundingset && item.setting.key != .supplementaryGroups
        let text = word.text.split(separator: ",").joined(separator: " ")
        report.add(
          item.atValue(
            isDropped ? commaInNames : comma, "the comma becomes part of '\(word.text)'", word.range,
            help: "separate the items with spaces",
            fix: item.replacing(word.range, by: text, isDropped ? .safe : .unsafe)))
      }
    })

  static let emptyRule = UnitRule(
    empty,
    .setting { item, report in
      guard item.setting.value.isEmpty, item.setting.kind != nil,
        item.vocabulary?.acceptsEmptyValue == false
      else { return }
      let finding = item.atName(
        empty, "\(item.setting.name)= cannot be empty; this line has no effect",
        help: "set a value, or remove the line")
      report.add(finding)
    })

  static let typographicRule = UnitRule(
    typographic,
    .setting { item, report in
      guard let kind = item.setting.kind, kind != .string, kind != .url,
        item.setting.value.utf8.contains(where: { $0 >= 0x80 })
      else { return }
      var offset = 0
      var former: Unicode.Scalar = " "
      for scalar in item.setting.value.unicodeScalars {
        let length = UTF8.width(scalar)
        defer {
          offset += length
          former = scalar
        }
        guard let plain = plainText(scalar, behind: former) else { continue }
        // Between two spaces, a long dash is punctuation.
        if plain == "-", former == " ", item.setting.value.utf8.dropFirst(offset + length).first == 0x20 {
          continue
        }
        report.add(
          item.atValue(
            typographic, "systemd and programs treat U+\(hexadecimal(scalar)) as an ordinary letter",
            offset..<offset + length,
            help: plain.isEmpty ? "remove it" : plain == " " ? "write a space" : "write \(plain)",
            fix: item.replacing(offset..<offset + length, by: plain, .unsafe)))
        return
      }
    })

  static let bareNumberRule = UnitRule(
    bareNumber,
    .values(of: [.seconds]) { item, report in
      guard item.setting.value.utf8.count < 16,
        let number = Int(item.setting.value), number >= 10_000, !number.isMultiple(of: 3600)
      else { return }
      report.add(
        item.atValue(
          bareNumber, "\(number) without a unit means seconds: more than \(number / 3600) h",
          help: "add the unit, such as \(number)s or \(number)ms"))
    })

  /// What to type for a character that looks like something else; `nil` for all others.
  private static func plainText(_ scalar: Unicode.Scalar, behind former: Unicode.Scalar) -> String? {
    switch scalar.value {
    case 0x201c, 0x201d, 0x201e: "\""
    case 0x2018, 0x2019: "'"
    case 0xa0, 0x202f, 0x2007: " "
    case 0x200b, 0xfeff, 0x200e, 0x200f: ""
    case 0x2013, 0x2014, 0x2212: former == " " || former.value == scalar.value ? "-" : nil
    default: nil
    }
  }

  private static func hexadecimal(_ scalar: Unicode.Scalar) -> String {
    let text = String(scalar.value, radix: 16, uppercase: true)
    return String(repeating: "0", count: max(0, 4 - text.utf8.count)) + text
  }
}
