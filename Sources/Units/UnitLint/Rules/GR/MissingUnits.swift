import Diagnostics
import SystemdUnits
import UnitGraphs

/// GR010, GR011, GR012, GR053, GR054
enum MissingUnits {
  static let codes: [Code] = rules.flatMap(\.rules).map(\.code)

  static let rules = [requiredRule, wantedRule, misspeltRule]

  static let required = Rule(
    "GR010", "required-unit-missing", .error,
    finds: "A required unit that does not exist: no file, alias or template, and not shipped with systemd.",
    why: "The start fails: \"Unit not found\".",
    example: "[Unit]\nRequires=databse.service\nAfter=databse.service\n[Service]\nExecStart=/bin/true\n"
      + "# database.service\n[Service]\nExecStart=/bin/true",
    instead: "[Unit]\nRequires=database.service\nAfter=database.service\n[Service]\nExecStart=/bin/true\n"
      + "# database.service\n[Service]\nExecStart=/bin/true")

  static let wanted = Rule(
    "GR011", "wanted-unit-missing", .warning,
    finds: "A unit in Upholds=, OnFailure= or OnSuccess= that does not exist, or a misspelt one in Wants=.",
    why: "systemd silently continues without it.",
    example: "[Unit]\nOnFailure=exporter.service\n[Service]\nExecStart=/bin/true",
    instead: "[Unit]\nOnFailure=exporter.service\n[Service]\nExecStart=/bin/true\n"
      + "# exporter.service\n[Service]\nExecStart=/bin/true",
    ignoreWhen: "The unit is optional and comes from a package that may be missing.")
  static let absent = Rule(
    "GR053", "wanted-unit-absent", .note,
    finds: "A unit in Wants= that the system lacks, and that resembles none of its units.",
    why: "systemd silently continues without it.",
    example: "[Unit]\nWants=exporter.service\n[Service]\nExecStart=/bin/a\n",
    instead:
      "[Unit]\nWants=exporter.service\n[Service]\nExecStart=/bin/a\n# exporter.service\n[Service]\nExecStart=/bin/a\n",
    ignoreWhen: "The unit is optional and comes from a package that may be missing.")

  static let misspelt = Rule(
    "GR012", "order-on-misspelt-unit", .warning,
    finds: "A unit in Before= or After= whose name is nearly that of one of systemd's units.",
    why: "The order has no effect.",
    example: "[Unit]\nAfter=network-onlin.target\n[Service]\nExecStart=/bin/true",
    instead: "[Unit]\nAfter=network.target\n[Service]\nExecStart=/bin/true",
    ignoreWhen: "Both units exist, but on different hosts.")
  static let unknown = Rule(
    "GR054", "order-on-absent-unit", .note,
    finds: """
      A unit in Before= or After= that is missing and resembles one of the project's. In a user's unit: a \
      target that only the system has, such as network-online.target.
      """,
    why: "The order has no effect.",
    example:
      "[Unit]\nAfter=databse.service\n[Service]\nExecStart=/bin/a\n# database.service\n[Service]\nExecStart=/bin/a\n",
    instead:
      "[Unit]\nAfter=database.service\n[Service]\nExecStart=/bin/a\n# database.service\n[Service]\nExecStart=/bin/a\n",
    ignoreWhen: "Another package has a unit of that name.")

  static let requiredRule = UnitRule(
    required, traits: [.judgesValue],
    .settings(of: SettingKey.dependencies) { item, report in
      guard let kind = item.setting.key?.dependency, kind.isMandatory else { return }
      for (word, name) in item.missingUnits() {
        let meant = item.context.nearestUnit(to: name)
        let isOfSystem = item.context.stock.isOfSystemOnly(name)
        report.add(
          item.atValue(
            required,
            isOfSystem
              ? "\(name) in \(kind.rawValue)= only exists in the system manager, not in that of a user"
              : "\(name) in \(kind.rawValue)= does not exist", word.range,
            help: meant.map { "did you mean \($0)?" }
              ?? (isOfSystem ? "remove it" : "\(item.wayToAdd(name)), or use Wants= if it is optional"),
            fix: meant.flatMap { item.replacing(word.range, by: $0, .unsafe) }))
      }
    })

  static let wantedRule = UnitRule(
    wanted, splits: [absent],
    .settings(of: SettingKey.dependencies) { item, report in
      guard let kind = item.setting.key?.dependency,
        [.wants, .upholds, .onFailure, .onSuccess].contains(kind)
      else { return }
      for (word, name) in item.missingUnits() {
        let meant = item.context.nearestUnit(to: name)
        report.add(
          item.atValue(
            kind == .wants && meant == nil ? absent : wanted,
            "\(name) in \(kind.rawValue)= does not exist", word.range,
            help: meant.map { "did you mean \($0)?" } ?? "\(item.wayToAdd(name)), or remove the name",
            fix: word.text == name.description
              ? meant.flatMap { item.replacing(word.range, by: $0, .unsafe) } : nil))
      }
    })

  static let misspeltRule = UnitRule(
    misspelt, splits: [unknown],
    .settings(of: SettingKey.dependencies) { item, report in
      guard let kind = item.setting.key?.dependency, kind.isOrdering else { return }
      for (word, name) in item.missingUnits() {
        if item.context.stock.isOfSystemOnly(name) {
          report.add(
            item.atValue(
              unknown, "\(name) only exists in the system manager, not in that of a user", word.range,
              help: "remove it: users' units start after the system has booted"))
          continue
        }
        guard let meant = item.context.nearestUnit(to: name) else { continue }
        // Packages that nobody installed have names like others': of Debian's, all but one were right.
        let isLost: Bool =
          UnitName(meant).map(item.context.stock.has) == true
          && !item.owner.lists(meant, in: item.setting.key)
          && !(item.unit.name.type == .mount && meant.hasPrefix("network"))
        report.add(
          item.atValue(
            isLost ? misspelt : unknown, "\(name) in \(kind.rawValue)= does not exist", word.range,
            help: "did you mean \(meant)?",
            fix: item.replacing(word.range, by: meant, .unsafe)))
      }
    })
}

extension SettingCase {
  /// The words of a dependency that name units which nobody has. Words that are no names are GR013's.
  func missingUnits() -> [(UnitWords.Word, UnitName)] {
    // Most dependencies are known; only for the others it is worth to know where they stand.
    guard names.contains(where: { missingUnit($0) != nil }) else { return [] }
    return UnitWords.split(setting.value, .names).words.compactMap { word in
      missingUnit(word.text).map { (word, $0) }
    }
  }

  private func missingUnit(_ text: String) -> UnitName? {
    if context.set.index(of: text) != nil { return nil }
    if text.utf8.contains(UInt8(ascii: "%")) { return missingTemplate(of: text) }
    guard let name = UnitName(text), !context.mayExist(name) else { return nil }
    return name
  }

  /// Returns the template of a handler such as `alert@%n.service` if it does not exist. Only a handler is sure to need
  /// one, because other instances may have files of their own.
  private func missingTemplate(of text: String) -> UnitName? {
    guard setting.key == .onFailure || setting.key == .onSuccess, let at = text.firstIndex(of: "@"),
      let dot = text[at...].lastIndex(of: "."), let template = UnitName(String(text[...at]) + text[dot...])
    else { return nil }
    return context.mayExist(template) ? nil : template
  }
}

extension LintContext {
  /// The unit of the same type whose name is nearest to one that nobody has.
  func nearestUnit(to name: UnitName) -> String? {
    if isOpen { return stock.isOfSystemOnly(name) ? nil : stock.meant(by: name, in: set)?.description }
    guard name.prefix.utf8.count >= 4 else { return nil }
    let candidates = ownNames[name.type, default: []] + stock.namesByType[name.type, default: []]
    return SpellingHints.nearest(to: name.description, among: candidates)
  }
}

extension SettingCase {
  fileprivate func wayToAdd(_ name: UnitName) -> String {
    unit.isGenerated && name.type == .service
      ? "if a package has it, give the node a service with `existing-unit: \(name)`" : "add the unit"
  }
}
