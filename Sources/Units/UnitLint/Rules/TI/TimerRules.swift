import Diagnostics
import Encodings
import SystemdUnits
import UnitGraphs

/// TI004, TI005, TI006, TI008, TI012, TI013, TI014, TI016, TI017
enum TimerRules {
  static let calendar = Rule(
    "TI004", "calendar-event", .error,
    finds: "An OnCalendar= that systemd rejects.",
    why: "The timer never fires, and a job that does not run is easy to overlook.",
    example: unit("OnCalendar=every day") + job, instead: unit("OnCalendar=daily") + job)
  static let never = Rule(
    "TI016", "calendar-event-never-occurs", .warning,
    finds: "An OnCalendar= that never occurs, or only in the past.",
    why: "The timer never fires, and a job that does not run is easy to overlook.",
    example: unit("OnCalendar=*-02-30") + job,
    instead: unit("OnCalendar=*-02-28") + job)

  static let neverFirst = Rule(
    "TI005", "timer-never-starts", .warning,
    finds: "A timer with only OnUnitActiveSec= or OnUnitInactiveSec=, for a unit that nothing else starts.",
    why: "Both are relative to the unit's last run, so without a first run the timer never fires.",
    example: unit("OnUnitActiveSec=1h") + job, instead: unit("OnBootSec=5min\nOnUnitActiveSec=1h") + job)

  static let enabled = Rule(
    "TI006", "timer-and-enablement", .warning,
    finds: "A timer that nothing starts.",
    why: "A timer that is not started never fires.",
    example: "# a.timer\n[Timer]\nOnCalendar=daily\n" + job,
    instead: unit("OnCalendar=daily") + job,
    ignoreWhen: "A script or another package starts the timer.")
  static let twice = Rule(
    "TI017", "job-also-at-boot", .note,
    finds: "A service that is enabled in addition to its timer.",
    why: "The job also runs at every boot, and may delay the boot.",
    example: unit("OnCalendar=daily") + job + "[Install]\nWantedBy=multi-user.target",
    instead: unit("OnCalendar=daily") + job,
    ignoreWhen: "The job should also run at boot.")

  static let accuracy = Rule(
    "TI008", "timer-finer-than-accuracy", .warning,
    finds: "A timer whose interval is shorter than its AccuracySec=, which defaults to one minute.",
    why: """
      systemd may delay each run by that much, so a job that should run every ten seconds runs about once a \
      minute.
      """,
    example: unit("OnBootSec=10s\nOnUnitActiveSec=10s") + job,
    instead: unit("OnBootSec=10s\nOnUnitActiveSec=10s\nAccuracySec=1s") + job)

  static let restarted = Rule(
    "TI012", "timer-on-daemon", .note,
    finds: "A timer for a service with Restart=always.",
    why: """
      The service keeps running after its first start, and starting a running service does nothing. The \
      timer has an effect only once.
      """,
    example: unit("OnCalendar=hourly") + "# a.service\n[Service]\nExecStart=/bin/job\nRestart=always",
    instead: unit("OnCalendar=hourly")
      + "# a.service\n[Service]\nType=oneshot\nExecStart=/bin/job\nRestart=on-failure",
    ignoreWhen: "The timer only delays the start of the daemon.")

  static let spread = Rule(
    "TI013", "delay-longer-than-period", .note,
    finds: "A RandomizedDelaySec= that is not shorter than the timer's interval.",
    why: """
      systemd picks a new delay for each run, so some runs follow each other closely and others are two or \
      more intervals apart.
      """,
    example: unit("OnCalendar=hourly\nRandomizedDelaySec=2h") + job,
    instead: unit("OnCalendar=hourly\nRandomizedDelaySec=10min") + job,
    ignoreWhen: "The runs only need to be spread out, as for downloads, and their distance does not matter.")

  static let once = Rule(
    "TI014", "timer-fires-once", .warning,
    finds: """
      A timer that should repeat, by its description or its several times, but has only OnBootSec=, OnActiveSec= or \
      OnStartupSec=.
      """,
    why: "These times count from one event each, so the timer never fires again until the next boot.",
    example: unit("OnBootSec=3d\nOnActiveSec=7d") + job,
    instead: unit("OnBootSec=3d\nOnUnitActiveSec=7d") + job)

  private static func unit(_ lines: String) -> String {
    "# a.timer\n[Timer]\n\(lines)\n[Install]\nWantedBy=timers.target\n"
  }

  private static let job = "# a.service\n[Service]\nType=oneshot\nExecStart=/bin/job\n"

  static let rules = [
    UnitRule(
      calendar, splits: [never], traits: [.judgesValue], .settings(of: [.onCalendar], checkCalendar)),
    UnitRule(
      neverFirst, .unit(checkFirst)),
    UnitRule(
      once, .unit(checkOnce)),
    UnitRule(
      enabled, splits: [twice], .unit(checkEnabled)),
    UnitRule(
      accuracy, traits: [.misses(.accuracySec)], .unit(checkAccuracy)),
    UnitRule(
      restarted,
      .unit { item, report in
        guard item.unit.name.type == .timer, let index = item.unit.indices(of: .onCalendar).first else {
          return
        }
        for other in item.triggered {
          guard other.unit.value(.restart) == "always" else { continue }
          report.add(
            item.finding(
              restarted, "\(other.unit.name) never ends, so the timer only starts it once", at: index,
              related: other.label("restarts forever", at: other.unit.index(of: .restart)),
              help: "use Restart=on-failure for a job, or enable the service instead of the timer"))
        }
      }),
    UnitRule(
      spread,
      .unit { item, report in
        guard item.unit.name.type == .timer, let index = item.unit.index(of: .randomizedDelaySec),
          !item.unit.flag(.fixedRandomDelay, false)
        else { return }
        let delay = item.seconds(.randomizedDelaySec, 0)
        guard let period = item.timerPeriod, delay >= period else { return }
        report.add(
          item.finding(
            spread,
            "the random delay of up to \(Int(delay)) s is not shorter than the interval of \(Int(period)) s",
            at: index, help: "shorten it, or set FixedRandomDelay=yes"))
      }),
  ]

  @Sendable private static func checkOnce(_ item: UnitCase, _ report: inout Report) {
    let first = [SettingKey.onBootSec, .onActiveSec, .onStartupSec].flatMap { item.unit.indices(of: $0) }
    guard item.unit.name.type == .timer, item.isKnown, let index = first.last,
      ![SettingKey.onCalendar, .onUnitActiveSec, .onUnitInactiveSec].contains(where: {
        !item.unit.indices(of: $0).isEmpty
      }),
      !item.unit.settings.contains(where: { $0.name == "OnClockChange" || $0.name == "OnTimezoneChange" })
    else { return }
    let words = (item.unit.value(.description) ?? "").lowercased().split { !$0.isLetter }.map(String.init)
    let isRepeated = words.contains {
      ["every", "hourly", "daily", "nightly", "weekly", "monthly", "periodic", "periodically", "regularly"]
        .contains($0)
    }
    guard isRepeated || (first.count > 1 && item.triggered.allSatisfy { !$0.isDaemon }) else { return }
    report.add(
      item.finding(
        once, "the timer does not repeat: it only counts from the boot and from its own start", at: index,
        help: "use OnUnitActiveSec= or OnCalendar="))
  }

  @Sendable private static func checkCalendar(_ item: SettingCase, _ report: inout Report) {
    guard !item.setting.value.isEmpty, let text = Specifiers.sample(of: item.setting.value) else { return }
    guard let event = CalendarEvent(text) else {
      return report.add(
        item.atValue(
          calendar, "'\(item.setting.value)' is not a calendar event",
          help: """
            use a form such as 'daily', 'Mon..Fri 08:00' or '*-*-01 04:00:00'; check it with \
            `systemd-analyze calendar`
            """))
    }
    guard event.next(after: CalendarEvent.earliest) == nil else { return }
    report.add(
      item.atValue(
        never, "\(event.normalForm) never occurs, or only in the past", help: "correct the date"))
  }

  @Sendable private static func checkFirst(_ item: UnitCase, _ report: inout Report) {
    guard item.unit.name.type == .timer, item.isKnown,
      let index = item.unit.indices(of: .onUnitActiveSec).first
        ?? item.unit.indices(of: .onUnitInactiveSec).first,
      ![SettingKey.onCalendar, .onActiveSec, .onBootSec, .onStartupSec].contains(where: {
        !item.unit.indices(of: $0).isEmpty
      })
    else { return }
    // What another unit starts has a first run.
    let isStarted = item.triggered.contains { other in
      other.dependants.contains { $0.kind.pullsIn || ($0.kind == .triggers && Int($0.from) != item.node) }
    }
    guard !isStarted else { return }
    report.add(
      item.finding(
        neverFirst, "the timer waits for a first run that nothing triggers", at: index,
        help: "add OnBootSec=5min", fix: item.insertion("OnBootSec=5min", after: index)))
  }

  @Sendable private static func checkEnabled(_ item: UnitCase, _ report: inout Report) {
    guard item.unit.name.type == .timer, item.unit.hasFile, let node = item.node else { return }
    if !item.unit.name.isTemplate, !item.context.index.isStarted(node), !item.context.isAlso(item.unit.name) {
      report.add(
        item.finding(
          enabled, "nothing starts \(item.unit.name)", help: "add [Install] with WantedBy=timers.target"))
    }
    for other in item.triggered {
      let edge = other.dependants.first { edge in
        guard edge.kind.pullsIn, item.context.graph.nodes[Int(edge.from)].name.type == .target else {
          return false
        }
        switch edge.origin {
        case .install, .link: return true
        default: return false
        }
      }
      guard let edge, !other.isDaemon else { continue }
      report.add(
        item.finding(
          twice,
          "once enabled, \(other.unit.name) also starts with \(item.context.name(of: edge.from)), in addition to its timer",
          related: item.context.graph.span(of: edge).map {
            [Label(item.context.graph.describe(edge), at: $0)]
          } ?? [],
          help: "enable only the timer"))
    }
  }

  @Sendable private static func checkAccuracy(_ item: UnitCase, _ report: inout Report) {
    guard item.unit.name.type == .timer, let period = item.timerPeriod else { return }
    let tolerance = item.seconds(.accuracySec, 60)
    guard period < tolerance else { return }
    let keys = [SettingKey.accuracySec, .onUnitActiveSec, .onUnitInactiveSec, .onCalendar]
    guard let index = keys.lazy.compactMap({ item.unit.indices(of: $0).first }).first else { return }
    let fix =
      item.unit.has(.accuracySec)
      ? item.replacingValue(of: index, by: "1s") : item.insertion("AccuracySec=1s", after: index)
    report.add(
      item.finding(
        Self.accuracy,
        "the interval is \(Int(period)) s, but AccuracySec= allows a delay of \(Int(tolerance)) s",
        at: index,
        help: "set AccuracySec=1s", fix: fix))
  }
}

extension UnitCase {
  /// The units of the set that this one triggers.
  var triggered: [UnitCase] {
    dependencies.filter { $0.kind == .triggers }.compactMap { context.unit(at: $0.to) }
  }

  /// The shortest time between two runs of a timer, in seconds; `nil` when it fires once.
  var timerPeriod: Double? {
    let spans = [SettingKey.onUnitActiveSec, .onUnitInactiveSec].flatMap { unit.values($0) }.compactMap {
      ValueReading.seconds($0)
    }
    let events = unit.values(.onCalendar).prefix(50).compactMap { CalendarEvent($0)?.shortestPeriod }
    return (spans + events).filter { $0 > 0 && $0.isFinite }.min()
  }
}

extension CalendarEvent {
  /// The shortest of the first few times between two events, in seconds; `nil` when there are no two.
  var shortestPeriod: Double? {
    guard var time = next(after: Self.earliest) else { return nil }
    var shortest: Double?
    for _ in 0..<8 {
      guard let later = next(after: time) else { break }
      let days = later.date.daysSince1970 - time.date.daysSince1970
      let period = Double(days) * 86_400 + Double(later.microseconds - time.microseconds) / 1e6
      shortest = min(shortest ?? period, period)
      time = later
    }
    return shortest
  }
}
