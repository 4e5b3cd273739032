import Diagnostics
import Encodings
import SystemdUnits
import UnitGraphs

/// LC004, LC005, LC008, LC031
enum StayingActive {
  static let timed = Rule(
    "LC004", "timer-on-unit-that-stays", .warning,
    finds: "A repeating timer for a service with RemainAfterExit=yes.",
    why: """
      The service stays active after its first run, and starting an active unit does nothing. The timer has \
      no effect until the next boot.
      """,
    example: timer + "# a.service\n[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true",
    instead: timer + "# a.service\n[Service]\nType=oneshot\nExecStart=/bin/true")

  static let daemon = Rule(
    "LC005", "daemon-remains-after-exit", .warning,
    finds: "RemainAfterExit=yes in a daemon with Restart=always or on-success.",
    why: """
      When the daemon exits without an error, the unit stays active, so the exit goes unnoticed and not even \
      Restart=always restarts the daemon.
      """,
    example: "[Service]\nType=notify\nExecStart=/bin/serverd\nRestart=always\nRemainAfterExit=yes",
    instead: "[Service]\nType=notify\nExecStart=/bin/serverd\nRestart=always",
    ignoreWhen: "The command ends when its work is done. Use Type=oneshot for that.")
  static let ending = Rule(
    "LC031", "ending-service-remains", .note,
    finds: "RemainAfterExit=yes in a service that is not a oneshot, and that has a stop command or may end.",
    why: "The unit stays active when its program exits, and counts as started before the work is done.",
    example: "[Service]\nExecStart=/bin/a\nRemainAfterExit=yes",
    instead: "[Service]\nExecStart=/bin/a\nType=oneshot\nRemainAfterExit=yes")

  static let endless = Rule(
    "LC008", "endless-oneshot", .warning,
    finds: "An endless loop in a oneshot without TimeoutStartSec=.",
    why: """
      A oneshot has no start timeout by default. The start never ends, and every unit ordered after it \
      waits.
      """,
    example: "[Service]\nType=oneshot\nExecStart=/bin/sh -c 'until probe; do sleep 1; done'",
    instead:
      "[Service]\nType=oneshot\nTimeoutStartSec=5min\nExecStart=/bin/sh -c 'until probe; do sleep 1; done'")

  private static let timer =
    "# a.timer\n[Timer]\nOnCalendar=hourly\n[Install]\nWantedBy=timers.target\n"

  static let rules = [
    UnitRule(
      timed,
      .unit { item, report in
        guard item.unit.name.type == .timer, let event = repetition(item) else { return }
        for edge in item.dependencies where edge.kind == .triggers {
          guard let other = item.context.unit(at: edge.to), other.unit.name.type == .service,
            other.unit.flag(.remainAfterExit, false), let remain = other.unit.index(of: .remainAfterExit)
          else { continue }
          if other.restarts, isRetry(item.unit) { continue }
          report.add(
            item.finding(
              timed, "\(other.unit.name) stays active after its first run, so the timer has no effect",
              at: event,
              related: other.label("stays active", at: remain),
              help: "remove RemainAfterExit=yes from \(other.unit.name)",
              fix: other.replacingValue(of: remain, by: "no")))
        }
      }),
    UnitRule(
      daemon, splits: [ending], traits: [.misses(.type)],
      .unit { item, report in
        let types = ["simple", "exec", "notify", "notify-reload"]
        guard item.isDaemon, item.unit.flag(.remainAfterExit, false), !item.unit.has(.busName),
          types.contains(item.unit.value(.type) ?? "simple"),
          let index = item.unit.index(of: .remainAfterExit)
        else { return }
        let hasStop = item.unit.has(.execStop)
        let isJob: Bool = hasStop || item.unit.has(.before) && !item.restarts
        // What a stop undoes was no daemon's work, and what is not always restarted may well end.
        let mayEnd = hasStop || !["always", "on-success"].contains(item.unit.value(.restart))
        report.add(
          item.finding(
            mayEnd ? ending : daemon,
            "the unit stays active after the \(mayEnd ? "program" : "daemon") exits", at: index,
            help: isJob ? "use Type=oneshot" : "remove RemainAfterExit=yes",
            fix: isJob ? nil : item.replacingValue(of: index, by: "no")))
      }),
    UnitRule(
      endless, traits: [.misses(.timeoutStartSec)],
      .unit { item, report in
        guard item.unit.name.type == .service, item.unit.value(.type) == "oneshot", item.startTimeout == nil,
          !item.unit.has(.timeoutStartSec), !item.unit.has(.timeoutSec)
        else { return }
        for key in [SettingKey.execStart, .execStartPre] {
          for index in item.unit.indices(of: key) where item.unit.settings[index].value.contains("sleep") {
            let command = item.unit.commands(at: index).first
            guard PollLoops.isEndless(command?.arguments.map(\.text).joined(separator: " ") ?? "") else {
              continue
            }
            report.add(
              item.finding(
                endless, "the loop never gives up, and the unit has no start timeout", at: index,
                help: "set TimeoutStartSec=",
                fix: item.insertion("TimeoutStartSec=5min", after: index)))
          }
        }
      }),
  ]

  /// Whether a timer counts only from the end of its service, and so tries again once the service's restarts are used up.
  private static func isRetry(_ timer: LoadedUnit) -> Bool {
    timer.settings.allSatisfy {
      $0.section != .timer || !$0.name.hasPrefix("On") || $0.key == .onUnitInactiveSec
    }
  }

  /// The setting that makes a timer fire more than once.
  private static func repetition(_ item: UnitCase) -> Int? {
    let unit = item.unit
    let spans = unit.indices(of: .onUnitActiveSec) + unit.indices(of: .onUnitInactiveSec)
    return spans.first { ValueReading.seconds(unit.settings[$0].value) != 0 }
      ?? unit.indices(of: .onCalendar).first { index in
        guard let event = CalendarEvent(unit.settings[index].value),
          let first = event.next(after: CalendarEvent.earliest)
        else { return false }
        return event.next(after: first) != nil
      }
  }
}

extension CalendarEvent {
  /// A time before which no unit of today was meant to fire: the year of the oldest supported systemd.
  static let earliest = CalendarTime(CalendarDate(year: 2022, month: 1, day: 1))
}
