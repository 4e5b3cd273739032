import Diagnostics
import SystemdUnits
import UnitGraphs

/// SY001
enum UnknownDirective {
  static let rule = Rule(
    "SY001", "unknown-directive", .error,
    finds: "A directive that exists in no version of systemd and in no section.",
    why: "systemd logs a warning and ignores the setting.",
    example: "[Service]\nExecStart=/bin/true\nRestartSecs=5",
    instead: "[Service]\nExecStart=/bin/true\nRestartSec=5",
    ignoreWhen:
      "Another program reads the key. In that case name it X-…, which systemd ignores without a warning.")

  static let unitRule = UnitRule(
    rule, traits: [.restsOnName],
    .setting { item, report in
      guard item.setting.directive == nil, let section = item.setting.section,
        !item.setting.name.hasPrefix("X-"),
        section.isTaken(by: item.unit.name.type)
      else { return }
      let catalogue = DirectiveCatalogue.standard
      // Known elsewhere or in another case: SY003, SY004 and SY005 say it better.
      guard catalogue.directives(namedLike: item.setting.name).isEmpty else { return }
      let candidates = catalogue.directives.filter { $0.sections.contains(section) }.map(\.name)
      let meant =
        item.setting.name.hasPrefix("--")
        ? nil : SpellingHints.nearest(to: item.setting.name, among: candidates)
      report.add(
        item.atName(
          rule, "unknown directive \(item.setting.name)= in [\(section.rawValue)]",
          help: meant.map { "did you mean \($0)=?" }
            ?? (item.setting.name.hasPrefix("-")
              ? "add a backslash to the end of the previous line"
              : "remove the line, or rename the key to X-… if another program reads it"),
          fix: meant.flatMap { item.renaming(to: $0, .unsafe) }))
    })
}

extension UnitSection {
  /// Whether units of a type may have the section at all.
  func isTaken(by type: UnitType) -> Bool {
    self == .unit || self == .install || self == UnitSection(of: type)
  }
}
