import Diagnostics
import SystemdUnits
import UnitGraphs

/// TI015
enum TimerRequirements {
  static let rule = Rule(
    "TI015", "timer-pulls-in-its-service", .warning,
    finds: "A calendar timer with Requires=, BindsTo= or Wants= for the service that it triggers.",
    why: """
      systemd starts the service together with the timer, so the job also runs at every boot. With Requires=, \
      stopping the job stops the timer too.
      """,
    example: "# a.timer\n[Unit]\nRequires=a.service\n" + timer("OnCalendar=weekly"),
    instead: "# a.timer\n" + timer("OnCalendar=weekly"),
    ignoreWhen: "The job should also run at every boot. OnBootSec= is the clearer way to write that.")

  private static func timer(_ lines: String) -> String {
    "[Timer]\n\(lines)\n[Install]\nWantedBy=timers.target\n# a.service\n[Service]\nType=oneshot\nExecStart=/bin/job"
  }

  static let unitRule = UnitRule(
    rule,
    .units(having: [.onCalendar]) { item, report in
      // The other triggers need a first run, or ask for one at boot.
      let others: [SettingKey] = [
        .onBootSec, .onStartupSec, .onActiveSec, .onUnitActiveSec, .onUnitInactiveSec,
      ]
      guard item.unit.name.type == .timer, !others.contains(where: item.unit.has) else { return }
      let edges = item.dependencies
      for edge in edges where edge.kind.pullsIn {
        guard case .file(let setting) = edge.origin, setting >= 0,
          edges.contains(where: { $0.kind == .triggers && $0.to == edge.to })
        else { continue }
        let runsAtBoot = item.context.unit(at: edge.to)?.unit.has(.wantedBy) == true
        // One more run of a frequent job does not matter.
        if runsAtBoot || (item.timerPeriod ?? .infinity) <= 3600 { continue }
        let service = item.context.name(of: edge.to)
        report.add(
          item.finding(
            rule, "\(service) also runs whenever the timer starts, as at every boot", at: Int(setting),
            help: "remove \(service) from \(edge.kind.rawValue)=: the timer starts it anyway"))
      }
    })
}
