import Diagnostics
import SystemdUnits
import UnitGraphs

/// SY012, SY037
enum CommandQuoting {
  static let rule = Rule(
    "SY012", "unbalanced-quotes", .error,
    finds:
      "An unclosed quote in a command line or a list, or an invalid escape sequence in a command line or Environment=.",
    why: "systemd ignores the whole setting, and refuses a service without a command.",
    example: "[Service]\nExecStart=/bin/sh -c 'echo it's on'",
    instead: "[Service]\nExecStart=/bin/sh -c \"echo it's on\"")
  static let escape = Rule(
    "SY037", "unknown-escape", .note,
    finds: "A backslash in a command line that starts no escape sequence.",
    why: "systemd logs a warning and keeps the backslash.",
    example: "[Service]\nExecStart=/bin/grep a\\.b /srv/list",
    instead: "[Service]\nExecStart=/bin/grep a\\\\.b /srv/list")

  /// The kinds of list in which no valid name has a quote.
  private static let listsOfNames: [DirectiveKind] = [.archs, .families, .namespaces, .syscalls]

  static let unitRule = UnitRule(
    rule, splits: [escape], traits: [.restsOnKeptWords, .restsOnContinuedLines],
    .values(of: [.exec, .environ, .paths, .bindPaths, .url, .units, .other] + listsOfNames) { item, report in
      guard let kind = item.setting.kind,
        item.setting.value.utf8.contains(where: {
          $0 == UInt8(ascii: "\\") || $0 == UInt8(ascii: "'") || $0 == UInt8(ascii: "\"")
        })
      else { return }
      guard kind == .exec || kind == .environ else { return checkList(item, &report) }
      for problem in UnitWords.split(item.maskedValue, .command).problems {
        switch problem {
        case .unbalancedQuote(let at):
          report.add(
            item.atValue(
              rule, "unclosed quote", at..<at + 1, help: "close it, or escape it as \\x27 or \\x22"))
        case .brokenEscape(let at):
          report.add(
            item.atValue(
              rule, "invalid escape sequence; systemd ignores the setting", at..<at + 1,
              help: "write \\\\ for a backslash; to continue the line, remove what follows it"))
        case .unknownEscape(let at):
          // A semicolon that separates no commands (systemd.service(5)).
          let bytes = item.setting.value.utf8.dropFirst(at + 1).prefix(2)
          if kind == .exec, bytes.first == UInt8(ascii: ";"),
            [nil, 0x20, 0x09].contains(bytes.dropFirst().first)
          {
            continue
          }
          report.add(
            item.atValue(
              kind == .exec ? escape : rule,
              "invalid escape sequence; systemd "
                + (kind == .exec ? "keeps the backslash" : "ignores the setting"),
              at..<at + 2, help: "write \\\\ for a backslash"))
        }
      }
    })

  private static func checkList(_ item: SettingCase, _ report: inout Report) {
    guard let kind = item.setting.kind else { return }
    let isInstallList = item.setting.section == .install && kind == .units
    guard
      kind == .url || isInstallList || listsOfNames.contains(kind)
        || item.vocabulary?.requiresClosedQuotes == true,
      case .unbalancedQuote(let at)? = UnitWords.split(item.maskedValue, .paths).problems.last
    else { return }
    report.add(item.atValue(rule, "unclosed quote", at..<at + 1, help: "close it, or remove it"))
  }
}
