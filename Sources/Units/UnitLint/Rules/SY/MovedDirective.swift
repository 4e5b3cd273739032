import Diagnostics
import SystemdUnits
import UnitGraphs

/// SY004
enum MovedDirective {
  static let rule = Rule(
    "SY004", "moved-directive", .warning,
    finds: "A StartLimit… setting in [Service]. Since systemd 229 these belong in [Unit].",
    why: """
      systemd ignores StartLimitIntervalSec= in [Service], so the default limit of five starts in ten \
      seconds applies.
      """,
    example: "[Unit]\nDescription=a\n[Service]\nExecStart=/bin/true\nStartLimitIntervalSec=0",
    instead: "[Unit]\nDescription=a\nStartLimitIntervalSec=0\n[Service]\nExecStart=/bin/true")

  static let unitRule = UnitRule(
    rule, nearMisses: ["[Unit]\nStartLimitBurst=3\n[Service]\nExecStart=/bin/true"],
    .setting { item, report in
      guard item.setting.section == .service, item.setting.name.hasPrefix("StartLimit"),
        !DirectiveCatalogue.standard.directives(named: item.setting.name).isEmpty
      else { return }
      let isTaken = item.directive != nil
      report.add(
        item.atName(
          rule,
          isTaken
            ? "\(item.setting.name)= in [Service] is the syntax from before systemd 229"
            : "\(item.setting.name)= has no effect in [Service]",
          help: "move the line to [Unit]",
          severity: isTaken ? .note : item.context.note(if: changesNothing(item)), fix: item.move(to: .unit)))
    })

  /// Whether the ignored interval is the one that applies, the limit is off, or a failing service is restarted without
  /// end with either.
  private static func changesNothing(_ item: SettingCase) -> Bool {
    guard item.setting.name == "StartLimitIntervalSec", let actual = StartLimit(item.owner),
      let interval = ValueReading.seconds(item.setting.value)
    else { return false }
    if item.unit.settings.last(where: { $0.name == "StartLimitBurst" })?.value == "0" { return true }
    var meant = actual
    meant.interval = interval
    return interval == actual.interval || item.owner.restarts && !actual.isReachable && !meant.isReachable
  }
}
