import Diagnostics
import SystemdUnits

/// SY023
enum Documentation {
  static let rule = Rule(
    "SY023", "documentation-uri", .error,
    finds: "A Documentation= entry that does not start with http://, https://, file:/, info: or man:.",
    why: "systemd ignores it, so `systemctl status` does not show it.",
    example: "[Unit]\nDocumentation=www.example.org/doc\n[Service]\nExecStart=/bin/true",
    instead: "[Unit]\nDocumentation=https://www.example.org/doc\n[Service]\nExecStart=/bin/true")

  static let unitRule = UnitRule(
    rule, traits: [.judgesValue],
    .values(of: [.url]) { item, report in
      for word in UnitWords.split(item.setting.value, .names).words where !isAddress(word.text) {
        report.add(
          item.atValue(
            rule, "'\(word.text)' is not a URI that Documentation= accepts", word.range,
            help: word.text.hasPrefix("www.")
              ? "add https:// at the start" : "write man:NAME(SECTION), https://… or file:/…"))
      }
    })

  private static func isAddress(_ word: String) -> Bool {
    guard let word = Specifiers.sample(of: word) else { return true }
    return ["http://", "https://", "file:/", "info:", "man:"].contains {
      word.hasPrefix($0) && word.utf8.count > $0.utf8.count
    }
  }
}
