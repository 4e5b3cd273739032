import Diagnostics
import SystemdUnits
import UnitGraphs

/// SY002
enum UnknownSection {
  static let rule = Rule(
    "SY002", "unknown-section", .error,
    finds: "A section that is unknown to systemd, or not valid for this unit type.",
    why: "systemd ignores every setting in the section.",
    example: "[Unit]\nDescription=a\n[Servce]\nExecStart=/bin/true\n[Service]\nExecStart=/bin/true",
    instead: "[Unit]\nDescription=a\n[Service]\nExecStart=/bin/true")

  static let unitRule = UnitRule(
    rule,
    .file { item, report in
      let type = item.unit.name.type
      for section in item.source.sections where !section.name.hasPrefix("X-") {
        if let known = UnitSection(rawValue: section.name) {
          guard !known.isTaken(by: type) else { continue }
          report.add(
            item.finding(
              rule, "[\(section.name)] has no effect in a \(type.rawValue) unit", at: section.text,
              help: UnitSection(of: type).map {
                "use only [Unit], [\($0.rawValue)] and [Install] in a \(type.rawValue) unit"
              }))
          continue
        }
        // Another case only: SY005.
        guard !UnitSection.allCases.contains(where: { $0.rawValue.lowercased() == section.name.lowercased() })
        else { continue }
        let names = UnitSection.allCases.filter { $0.isTaken(by: type) }.map(\.rawValue)
        let meant = SpellingHints.nearest(to: section.name, among: names)
        let fix = meant.map { Fix(.unsafe, [.init(item.source.span(section.text), "[\($0)]")]) }
        report.add(
          item.finding(
            rule, "unknown section [\(section.name)]", at: section.text,
            help: meant.map { "did you mean [\($0)]?" } ?? "prefix sections for other programs with X-",
            fix: fix))
      }
    })
}
