import Diagnostics
import SystemdUnits

/// EN003, EN004
enum EnvironmentAssignments {
  static let rules = [unquotedRule, badNameRule]

  static let unquoted = Rule(
    "EN003", "unquoted-blank", .error,
    finds: "An Environment= value that contains spaces but is not quoted.",
    why: "The value ends at the first space, and systemd ignores the rest.",
    example: "[Service]\nEnvironment=JAVA_OPTS=-Xmx1g -Xms1g\nExecStart=/bin/true",
    instead: "[Service]\nEnvironment=\"JAVA_OPTS=-Xmx1g -Xms1g\"\nExecStart=/bin/true")

  static let badName = Rule(
    "EN004", "invalid-variable-name", .error,
    finds: "An invalid variable name in Environment=: one with dots or hyphens, or with a leading digit.",
    why: "systemd ignores the assignment.",
    example: "[Service]\nEnvironment=app.port=80\nExecStart=/bin/true",
    instead: "[Service]\nEnvironment=APP_PORT=80\nExecStart=/bin/true")

  static let unquotedRule = UnitRule(
    unquoted, traits: [.judgesValue],
    .settings(of: [.environment]) { item, report in
      let words = UnitWords.split(item.setting.value, .command).words
      guard let first = words.firstIndex(where: { !$0.text.utf8.contains(UInt8(ascii: "=")) }) else { return }
      // What was meant is certain only when the line has one assignment.
      let assignments = words.count { word in
        word.text.utf8.firstIndex(of: UInt8(ascii: "=")).map {
          VariableReference.isName(word.text.utf8[..<$0])
        }
          ?? false
      }
      let isOne = first == 1 && assignments == 1 && !words.contains { $0.isQuoted || $0.text.hasPrefix("#") }
      let quoted = "\"" + item.setting.value.replacing("\"", with: "\\\"") + "\""
      report.add(
        item.atValue(
          unquoted, "systemd ignores '\(words[first].text)': it is not an assignment", words[first].range,
          help: first == 0 && words[0].text.hasPrefix("/")
            ? "use EnvironmentFile= for a file"
            : words[first].text == "export" ? "remove this word" : "quote the whole assignment",
          fix: isOne ? item.replacing(0..<item.setting.value.utf8.count, by: quoted, .unsafe) : nil))
    })

  static let badNameRule = UnitRule(
    badName, traits: [.judgesValue],
    .settings(of: [.environment]) { item, report in
      for word in UnitWords.split(item.setting.value, .command).words {
        guard let equals = word.text.utf8.firstIndex(of: UInt8(ascii: "=")),
          let name = Specifiers.sample(of: String(word.text[..<equals])), !VariableReference.isName(name.utf8)
        else { continue }
        report.add(
          item.atValue(
            badName, "'\(word.text[..<equals])' is not a valid variable name", word.range,
            help: "use letters, digits and _, and do not start with a digit"))
      }
    })
}
