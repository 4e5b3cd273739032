import Diagnostics
import SystemdUnits
import UnitGraphs

/// EN007, EN010, EN014
enum Credentials {
  static let rules = [unitRule, unsetRule, badNameRule]

  static let rule = Rule(
    "EN007", "credential", .warning,
    finds: "A credential whose file does not exist, whose name is invalid, or that is set twice.",
    why: """
      Without the file the service fails with 243/CREDENTIALS. systemd ignores a line with an invalid name, \
      and keeps only one of two credentials with the same name.
      """,
    example:
      "[Service]\nLoadCredential=key:/etc/app/a\nLoadCredential=key:/etc/app/b\nExecStart=/bin/serverd",
    instead:
      "[Service]\nLoadCredential=key:/etc/app/a\nLoadCredential=other:/etc/app/b\nExecStart=/bin/serverd")

  static let unset = Rule(
    "EN010", "unset-own-variable", .warning,
    finds: "UnsetEnvironment= for a variable that the unit itself sets.",
    why: "systemd applies UnsetEnvironment= last, so the assignment has no effect.",
    example: "[Service]\nEnvironment=LANG=C\nUnsetEnvironment=LANG\nExecStart=/bin/true",
    instead: "[Service]\nUnsetEnvironment=LANG\nExecStart=/bin/true")

  static let badName = Rule(
    "EN014", "invalid-name-to-pass", .error,
    finds: """
      An invalid name in PassEnvironment= or UnsetEnvironment=, such as `$NAME`, or NAME=value in \
      PassEnvironment=.
      """,
    why: "systemd ignores the name.",
    example: "[Service]\nPassEnvironment=$LANG\nExecStart=/bin/true",
    instead: "[Service]\nPassEnvironment=LANG\nExecStart=/bin/true")

  static let unitRule = UnitRule(
    rule,
    .units(having: [.loadCredential, .loadCredentialEncrypted, .setCredential, .setCredentialEncrypted]) {
      item, report in
      for keys in [
        [SettingKey.loadCredential, .loadCredentialEncrypted], [.setCredential, .setCredentialEncrypted],
      ] {
        var seen = Set<Substring>()
        for index in keys.flatMap({ item.unit.indices(of: $0) }) {
          let setting = item.unit.settings[index]
          let name = setting.value.prefix { $0 != ":" }
          let path = String(setting.value.dropFirst(name.count + 1))
          if let problem = problem(name, path, seen, item.context.settings.files) {
            report.add(item.finding(rule, problem.message, at: index, help: problem.help))
          }
          seen.insert(name)
        }
      }
    })

  static let unsetRule = UnitRule(
    unset,
    .units(having: [.unsetEnvironment]) { item, report in
      var set: [Substring: Substring] = [:]
      for value in item.unit.values(.environment) {
        for (_, name, value) in AssignedValues.assignments(value) { set[name] = value }
      }
      for (index, word) in item.words(.unsetEnvironment) {
        let name = word.prefix { $0 != "=" }
        guard let value = set[name], name.count == word.count || word == "\(name)=\(value)" else { continue }
        report.add(
          item.finding(
            unset, "the unit both sets and unsets \(name)", at: index, help: "remove one of the two"))
      }
    })

  static let badNameRule = UnitRule(
    badName, traits: [.judgesValue],
    .settings(of: [.passEnvironment, .unsetEnvironment]) { item, report in
      for word in UnitWords.split(item.setting.value, .command).words
      where !word.text.utf8.contains(UInt8(ascii: ",")) {
        let mayAssign = item.setting.key == .unsetEnvironment
        let name = mayAssign ? word.text.prefix { $0 != "=" } : word.text[...]
        guard !VariableReference.isName(name.utf8), !name.utf8.contains(UInt8(ascii: "%")) else { continue }
        let bare = name.filter { $0 != "$" && $0 != "{" && $0 != "}" }
        let isClear =
          name == word.text && name.hasPrefix("$") && VariableReference.isName(bare.utf8) && !word.isQuoted
        report.add(
          item.atValue(
            badName, "'\(word.text)' is not a variable name", word.range,
            help: isClear ? "write \(bare)" : "write only variable names",
            fix: isClear ? item.replacing(word.range, by: bare, .safe) : nil))
      }
    })

  private static func problem(
    _ name: Substring, _ path: String, _ seen: Set<Substring>, _ files: KnownFiles
  ) -> (message: String, help: String)? {
    if name.isEmpty || name.utf8.contains(UInt8(ascii: "/")) || name == "." || name == ".." {
      return (
        "systemd ignores this line: '\(name)' is not a valid credential name",
        "write NAME:PATH, with no slash in the name"
      )
    }
    if seen.contains(name) {
      return ("credential \(name) is set twice", "use a different name for each")
    }
    if path.utf8.first == UInt8(ascii: "/"), files.isMissing(path) {
      return (
        "\(path) does not exist in the root file system",
        "add the file, or set a default with SetCredential=\(name):…"
      )
    }
    return nil
  }
}
