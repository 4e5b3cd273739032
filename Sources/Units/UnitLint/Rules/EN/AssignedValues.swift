import Diagnostics
import SystemdUnits
import UnitGraphs

/// EN005, EN012, EN016, EN017, EN020, EN021: values of Environment=.
enum AssignedValues {
  static let rules = [expansionRule, reservedRule, separatorRule, repeatedRule, searchPathRule, narrowRule]

  static let expansion = Rule(
    "EN005", "expansion-in-environment", .warning,
    finds: "`$NAME`, `$(…)` or `~/` in a value of Environment=.",
    why: """
      systemd does not expand it: the program gets the literal text, and PATH=$PATH:/opt loses every \
      directory except /opt.
      """,
    example: "[Service]\nEnvironment=PATH=$PATH:/opt/app/bin\nExecStart=/opt/app/bin/serverd",
    instead: "[Service]\nEnvironment=PATH=/usr/sbin:/usr/bin:/opt/app/bin\nExecStart=/opt/app/bin/serverd",
    ignoreWhen: "The program expands the value itself.")

  static let reserved = Rule(
    "EN012", "variable-of-the-manager", .warning,
    finds:
      "A variable in Environment= that systemd sets itself, such as NOTIFY_SOCKET, LISTEN_FDS or MAINPID.",
    why: "It replaces systemd's value, which breaks notifications, socket activation or the watchdog.",
    example: "[Service]\nEnvironment=NOTIFY_SOCKET=/run/app/notify\nExecStart=/bin/serverd",
    instead: "[Service]\nExecStart=/bin/serverd")

  static let separator = Rule(
    "EN016", "separator-in-environment", .warning,
    finds: "A comma or semicolon after an Environment= assignment that is followed by others.",
    why: "Assignments are separated by spaces, so the comma or semicolon becomes part of the value.",
    example: "[Service]\nEnvironment=A=1, B=2\nExecStart=/bin/true",
    instead: "[Service]\nEnvironment=A=1 B=2\nExecStart=/bin/true",
    ignoreWhen: "The value really ends with that character.")

  static let repeated = Rule(
    "EN017", "variable-set-twice", .note,
    finds: "A variable that a file sets twice in Environment=, to different values.",
    why: "systemd uses the last value, so editing the first one changes nothing.",
    example: "[Service]\nEnvironment=PORT=80\nEnvironment=PORT=8080\nExecStart=/bin/true",
    instead: "[Service]\nEnvironment=PORT=8080\nExecStart=/bin/true")

  static let searchPath = Rule(
    "EN020", "relative-search-path", .warning,
    finds: "An empty or relative entry in PATH, LD_LIBRARY_PATH or PYTHONPATH.",
    why: "It means the working directory: any user who can write there can plant a program or library.",
    example: "[Service]\nEnvironment=LD_LIBRARY_PATH=/opt/app/lib:\nExecStart=/bin/true",
    instead: "[Service]\nEnvironment=LD_LIBRARY_PATH=/opt/app/lib\nExecStart=/bin/true")

  static let narrow = Rule(
    "EN021", "narrow-path", .note,
    finds: "PATH in Environment= without /usr/bin or /bin.",
    why: "It replaces the default PATH, so the program and its shells cannot find standard commands.",
    example: "[Service]\nEnvironment=PATH=/opt/app/bin\nExecStart=/opt/app/bin/serverd",
    instead: "[Service]\nEnvironment=PATH=/opt/app/bin:/usr/bin\nExecStart=/opt/app/bin/serverd",
    ignoreWhen: "The program starts no programs outside these directories.")

  static let expansionRule = UnitRule(
    expansion, traits: [.judgesValue],
    .settings(of: [.environment]) { item, report in
      guard item.setting.value.utf8.contains(where: { [0x24, 0x60, 0x7e].contains($0) }) else { return }
      for (word, name, value) in assignments(item.setting.value)
      where VariableReference.seemsToExpectExpansion(value) {
        report.add(
          item.atValue(
            expansion, "systemd does not expand '\(word.text)'", word.range,
            help: item.unit.isGenerated
              ? "write the value itself; if the program expands it, write `\(name): {literal: \"…\"}` in `environment`"
              : "write the value itself, or use a specifier such as %t or %S"))
      }
    })

  static let reservedRule = UnitRule(
    reserved,
    .settings(of: [.environment]) { item, report in
      // An empty value keeps a program from notifying.
      for (word, name, value) in assignments(item.setting.value)
      where reservedNames.contains(name) && !value.isEmpty && isSet(name, for: item.unit) {
        report.add(
          item.atValue(
            reserved, "systemd sets \(name) itself", word.range, help: "remove the assignment"))
      }
    })

  static let separatorRule = UnitRule(
    separator,
    .settings(of: [.environment]) { item, report in
      let words = UnitWords.split(item.setting.value, .command).words
      for (word, next) in zip(words, words.dropFirst())
      where !word.isQuoted && word.text.contains("=") && next.text.contains("=") {
        guard let last = word.text.utf8.last, last == UInt8(ascii: ",") || last == UInt8(ascii: ";") else {
          continue
        }
        let end = word.range.upperBound
        report.add(
          item.atValue(
            separator, "'\(Character(Unicode.Scalar(last)))' becomes part of the value", end - 1..<end,
            help: "separate assignments with spaces only",
            fix: item.replacing(end - 1..<end, by: "", .unsafe)))
      }
    })

  static let repeatedRule = UnitRule(
    repeated,
    .units(having: [.environment]) { item, report in
      var seen: [Substring: (value: Substring, fragment: String)] = [:]
      for index in item.unit.indices(of: .environment) {
        let fragment = item.unit.fragment(of: index)
        for (word, name, value) in assignments(item.unit.settings[index].value) {
          let former = seen.updateValue((value, fragment.path), forKey: name)
          guard let former, former.value != value, former.fragment == fragment.path,
            item.context.isAsked(fragment)
          else { continue }
          let one = SettingCase(owner: item, index: index, setting: item.unit.settings[index])
          report.add(
            one.atValue(
              repeated, "\(name) already has a different value above", word.range,
              help: "remove one of the two"))
        }
      }
    })

  static let searchPathRule = UnitRule(
    searchPath, traits: [.judgesValue],
    .settings(of: [.environment]) { item, report in
      guard ["PATH=", "LD_PRELOAD=", "PERL5LIB="].contains(where: { item.setting.value.contains($0) }) else {
        return
      }
      for (word, name, value) in assignments(item.setting.value)
      where ["PATH", "LD_LIBRARY_PATH", "PYTHONPATH", "LD_PRELOAD", "PERL5LIB"].contains(name)
        && !value.isEmpty
      {
        let parts = value.utf8.split(separator: UInt8(ascii: ":"), omittingEmptySubsequences: false)
        // What looks like an expansion is another rule's.
        let isRelative = parts.contains { part in
          part.isEmpty
            ? name != "LD_PRELOAD" && name != "PYTHONPATH"
            : name == "LD_PRELOAD"
              ? part.first == UInt8(ascii: ".") : ![0x2f, 0x25, 0x24, 0x7e].contains(part.first ?? 0)
        }
        guard isRelative else { continue }
        // Python and Perl are told this way to find a program's own modules. An empty entry is a slip.
        let directory = item.unit.value(.workingDirectory) ?? ""
        let isOwn =
          ["PYTHONPATH", "PERL5LIB"].contains(name) && !parts.contains(where: \.isEmpty)
          && directory.hasPrefix("/")
          && !["/tmp", "/var/tmp", "/dev/shm"].contains(where: directory.isAtOrBelow)
        guard !isOwn else { continue }
        report.add(
          item.atValue(
            searchPath, "\(name) contains the working directory or a path relative to it", word.range,
            help: "use absolute paths, without a leading or trailing colon"))
      }
    })

  static let narrowRule = UnitRule(
    narrow,
    .settings(of: [.environment]) { item, report in
      guard item.setting.value.contains("PATH=") else { return }
      for (word, name, value) in assignments(item.setting.value) where name == "PATH" {
        let parts = value.split(separator: ":")
        guard
          !parts.contains(where: { $0 == "/usr/bin" || $0 == "/bin" || $0.contains("$") || $0.contains("%") })
        else { continue }
        report.add(
          item.atValue(
            narrow, "PATH contains neither /usr/bin nor /bin", word.range, help: "append :/usr/bin"))
      }
    })

  /// The assignments of a value of Environment=.
  static func assignments(_ value: String) -> [(word: UnitWords.Word, name: Substring, value: Substring)] {
    UnitWords.split(value, .command).words.compactMap { word in
      guard let equals = word.text.utf8.firstIndex(of: UInt8(ascii: "=")) else { return nil }
      return (word, word.text[..<equals], word.text[word.text.utf8.index(after: equals)...])
    }
  }

  /// Some variables exist only with the setting that they are for (systemd.exec(5)).
  private static func isSet(_ name: Substring, for unit: LoadedUnit) -> Bool {
    if name.hasPrefix("WATCHDOG_") { return unit.has(.watchdogSec) }
    return name != "CREDENTIALS_DIRECTORY"
      || unit.settings.prefix(LintChecks.maximum).contains { $0.name.contains("Credential") }
  }

  /// systemd.exec(5), "ENVIRONMENT VARIABLES IN SPAWNED PROCESSES"
  private static let reservedNames: Set<Substring> = [
    "NOTIFY_SOCKET", "LISTEN_FDS", "LISTEN_PID", "LISTEN_FDNAMES", "MAINPID", "MANAGERPID", "INVOCATION_ID",
    "WATCHDOG_USEC", "WATCHDOG_PID", "SYSTEMD_EXEC_PID", "JOURNAL_STREAM", "CREDENTIALS_DIRECTORY",
  ]
}
