import Diagnostics
import SystemdUnits
import UnitGraphs

/// SY004, SY042
enum MovedDirective {
  static let rule = Rule(
    "SY004", "moved-directive", .error,
    finds: "StartLimitIntervalSec= in [Service]. It belongs in [Unit].",
    why: """
      systemd ignores StartLimitIntervalSec= in [Service], so the default limit of five starts in ten \
      seconds applies.
      """,
    example: "[Unit]\nDescription=a\n[Service]\nExecStart=/bin/true\nStartLimitIntervalSec=0",
    instead: "[Unit]\nDescription=a\nStartLimitIntervalSec=0\n[Service]\nExecStart=/bin/true")
  static let former = Rule(
    "SY042", "start-limit-in-service", .note,
    finds: "StartLimitBurst=, StartLimitInterval= or StartLimitAction= in [Service].",
    why: "systemd still reads them there, but since systemd 229 they belong in [Unit].",
    example: "[Service]\nExecStart=/bin/a\nStartLimitBurst=3",
    instead: "[Unit]\nStartLimitBurst=3\n[Service]\nExecStart=/bin/a\n")

  static let unitRule = UnitRule(
    rule, splits: [former], traits: [.restsOnName],
    .setting { item, report in
      guard item.setting.section == .service, item.setting.name.hasPrefix("StartLimit"),
        !DirectiveCatalogue.standard.directives(named: item.setting.name).isEmpty
      else { return }
      let isTaken = item.directive != nil
      report.add(
        item.atName(
          isTaken ? former : rule,
          isTaken
            ? "\(item.setting.name)= in [Service] is the syntax from before systemd 229"
            : "\(item.setting.name)= has no effect in [Service]",
          help: "move the line to [Unit]",
          fix: item.move(to: .unit)))
    })
}
