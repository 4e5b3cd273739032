import Diagnostics
import SystemdUnits
import UnitGraphs

/// SY005
enum WrongCase {
  static let rules = [unitRule, sectionRule]

  static let rule = Rule(
    "SY005", "wrong-case", .error,
    finds: "A directive or section name with the wrong upper or lower case.",
    why: "Names are case-sensitive, so systemd ignores the setting.",
    example: "[Service]\nExecstart=/bin/false\nExecStart=/bin/true",
    instead: "[Service]\nExecStart=/bin/true")

  static let unitRule = UnitRule(
    rule, traits: [.restsOnName],
    .setting { item, report in
      guard item.setting.directive == nil, let section = item.setting.section,
        section.isTaken(by: item.unit.name.type)
      else { return }
      let catalogue = DirectiveCatalogue.standard
      guard catalogue.directives(named: item.setting.name).isEmpty else { return }
      let alike = catalogue.directives(namedLike: item.setting.name)
      guard let meant = alike.first(where: { $0.sections.contains(section) }) ?? alike.first else { return }
      report.add(
        item.atName(
          rule, "unknown directive \(item.setting.name)=: names are case-sensitive",
          help: "write \(meant.name)=",
          fix: item.renaming(to: meant.name, item.setting.mending)))
    })

  /// The same for sections, which are no settings.
  static let sectionRule = UnitRule(
    rule,
    .file { item, report in
      for section in item.source.sections where UnitSection(rawValue: section.name) == nil {
        let alike = UnitSection.allCases.first { $0.rawValue.lowercased() == section.name.lowercased() }
        guard let meant = alike?.rawValue else { continue }
        report.add(
          item.finding(
            rule, "unknown section [\(section.name)]: names are case-sensitive", at: section.text,
            help: "write [\(meant)]",
            // Every line of the section would take effect for the first time.
            fix: Fix(.unsafe, [.init(item.source.span(section.text), "[\(meant)]")])))
      }
    })
}
