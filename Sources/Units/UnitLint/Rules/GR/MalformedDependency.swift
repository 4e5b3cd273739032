import Diagnostics
import SystemdUnits
import UnitGraphs

/// GR013
enum MalformedDependency {
  static let rule = Rule(
    "GR013", "malformed-dependency", .error,
    finds: "An invalid unit name in a dependency, such as one without its suffix, with a comma, or a path.",
    why: "systemd ignores the dependency and logs a warning.",
    example: "[Unit]\nAfter=network.target, database\n[Service]\nExecStart=/bin/true\n"
      + "# database.service\n[Service]\nExecStart=/bin/true",
    instead: "[Unit]\nAfter=network.target database.service\n[Service]\nExecStart=/bin/true\n"
      + "# database.service\n[Service]\nExecStart=/bin/true")

  static let unitRule = UnitRule(
    rule, traits: [.judgesValue],
    .settings(of: SettingKey.allCases.filter { $0.isDependency || $0 == .alias || $0 == .also }) {
      item, report in
      let names = item.names
      guard names.contains(where: isMalformed) else { return }
      let (words, problems) = UnitWords.split(item.setting.value, .names)
      if !problems.isEmpty, item.setting.section == .unit, let name = names.last(where: isMalformed) {
        let finding = item.atValue(rule, "'\(name)' is not a unit name", help: "remove the quote")
        return report.add(finding)
      }
      for word in words where isMalformed(word.text) {
        if item.setting.key == .alias, item.unit.dependant(inAlias: word.text) != nil { continue }
        let meant = proposal(for: word.text, item.context)
        report.add(
          item.atValue(
            rule, "'\(word.text)' is not a unit name", word.range,
            help: meant.map { "write \($0)" }
              ?? "add the suffix, such as \(word.text).service",
            fix: meant.flatMap { item.replacing(word.range, by: $0, item.setting.mending) }))
      }
    })

  private static func isMalformed(_ text: String) -> Bool {
    Specifiers.sample(of: text).map { UnitName($0) == nil } ?? false
  }

  /// The name that was certainly meant: the words between commas, the escaped path, or the only unit
  /// of that name.
  static func proposal(for text: String, _ context: LintContext) -> String? {
    let parts = text.split(separator: ",").map(String.init)
    if text.contains(",") {
      let names = parts.compactMap { UnitName($0)?.description ?? proposal(for: $0, context) }
      return names.count == parts.count && !names.isEmpty ? names.joined(separator: " ") : nil
    }
    if text.utf8.first == UInt8(ascii: "/") {
      return UnitName(path: text, type: text.hasPrefix("/dev/") ? .device : .mount)?.description
    }
    if let dot = text.lastIndex(of: "."), let type = type(misspelt: text[text.index(after: dot)...]) {
      return UnitName(text[...dot] + type.rawValue)?.description
    }
    let candidates = UnitType.allCases.compactMap { UnitName(prefix: text, type: $0) }.filter {
      context.set.index(of: $0.description) != nil || context.stock.has($0)
    }
    // Of a service and its socket the service is meant.
    let service = candidates.first { $0.type == .service }
    return (service ?? (candidates.count == 1 ? candidates.first : nil))?.description
  }

  /// The type that a suffix was meant to be: `targt`, `serivce`.
  private static func type(misspelt suffix: Substring) -> UnitType? {
    let types = UnitType.allCases.filter { type in
      SpellingHints.distance(
        Array(suffix.utf8), Array(type.rawValue.utf8), limit: suffix.utf8.count < 6 ? 1 : 2) != nil
    }
    return types.count == 1 ? types.first : nil
  }
}
