import Diagnostics
import SystemdUnits
import UnitGraphs

/// LC010, LC011, LC015, LC027, LC028
enum StartLimits {
  static let reached = Rule(
    "LC010", "start-limit-by-design", .note,
    finds: "Restart=always with a restart delay so short that the start limit is reached within seconds.",
    why:
      "After five failures in ten seconds, the default limit, the unit stays down, even with Restart=always.",
    example: "[Service]\nExecStart=/bin/serverd\nRestart=always",
    instead: "[Service]\nExecStart=/bin/serverd\nRestart=always\nRestartSec=5s",
    ignoreWhen: "More attempts would not help after five failures in a row.")

  static let unreachable = Rule(
    "LC011", "start-limit-unreachable", .note,
    finds:
      "StartLimitBurst= or StartLimitIntervalSec= that has no effect because the restart delay is too long.",
    why: "The service restarts forever, which the limit was meant to prevent.",
    example: "[Unit]\nStartLimitBurst=5\nStartLimitIntervalSec=30s\n[Service]\nExecStart=/bin/serverd\n"
      + "Restart=always\nRestartSec=10s",
    instead: "[Unit]\nStartLimitBurst=5\nStartLimitIntervalSec=2min\n[Service]\nExecStart=/bin/serverd\n"
      + "Restart=always\nRestartSec=10s")

  static let endlessStep = Rule(
    "LC015", "step-retried-for-ever", .note,
    finds: "A oneshot with Restart=on-failure and no reachable start limit.",
    why: "If the step cannot succeed, systemd retries it forever and never reports it as failed.",
    example: "[Service]\nType=oneshot\nExecStart=/bin/join\nRestart=on-failure\nRestartSec=10s",
    instead:
      "[Unit]\nStartLimitBurst=20\nStartLimitIntervalSec=1h\n[Service]\nType=oneshot\nExecStart=/bin/join\n"
      + "Restart=on-failure\nRestartSec=10s",
    ignoreWhen: "You want systemd to retry until an operator fixes the problem.")

  static let storm = Rule(
    "LC027", "restart-storm", .warning,
    finds: "StartLimitIntervalSec=0 with a restart delay of less than a second.",
    why: """
      If the program fails at once, systemd restarts it ten times a second, forever. The journal fills up, \
      and other logs are lost.
      """,
    example: "[Unit]\nStartLimitIntervalSec=0\n[Service]\nExecStart=/bin/serverd\nRestart=always",
    instead:
      "[Unit]\nStartLimitIntervalSec=0\n[Service]\nExecStart=/bin/serverd\nRestart=always\nRestartSec=5s")

  static let handler = Rule(
    "LC028", "failure-never-told", .note,
    finds: "OnFailure= in a service that restarts forever.",
    why: """
      A service that systemd restarts does not count as failed. systemd starts the OnFailure= units only \
      when the start limit is reached, which never happens here.
      """,
    example: "[Unit]\nOnFailure=rescue.target\nStartLimitIntervalSec=0\n[Service]\nExecStart=/bin/serverd\n"
      + "Restart=always\nRestartSec=5s",
    instead: "[Unit]\nOnFailure=rescue.target\nStartLimitBurst=5\nStartLimitIntervalSec=5min\n[Service]\n"
      + "ExecStart=/bin/serverd\nRestart=always\nRestartSec=5s")

  static let rules = [
    UnitRule(
      reached, traits: [.misses(.restartSec)],
      .unit { item, report in
        guard item.isDaemon, item.unit.value(.restart) == "always", let index = item.unit.index(of: .restart),
          let limit = StartLimit(item), limit.interval > 0, limit.isReachable, !limit.isOwn
        else { return }
        report.add(
          item.finding(
            reached, "after \(limit.burst) failures within \(Int(limit.interval)) s the unit stays down",
            at: index,
            help: "set RestartSec=5s, or StartLimitIntervalSec=0 in [Unit]",
            fix: item.unit.has(.restartSec) ? nil : item.insertion("RestartSec=5s", after: index)))
      }),
    UnitRule(
      unreachable,
      .unit { item, report in
        guard item.restarts, let limit = StartLimit(item), limit.interval > 0, limit.isOwn, !limit.isReachable
        else { return }
        let index = item.unit.index(of: .startLimitBurst) ?? item.unit.index(of: .startLimitInterval)
        report.add(
          item.finding(
            unreachable,
            "\(limit.burst) starts take longer than \(Int(limit.interval)) s, so the limit is never reached",
            at: index, help: "set StartLimitIntervalSec= above \(Int(limit.delay * Double(limit.burst)) + 1)")
        )
      }),
    UnitRule(
      endlessStep, traits: [.misses(.startLimitBurst)],
      .unit { item, report in
        guard item.unit.name.type == .service, item.unit.value(.type) == "oneshot", item.restarts,
          let limit = StartLimit(item), !limit.isReachable, let index = item.unit.index(of: .restart)
        else { return }
        report.add(
          item.finding(
            endlessStep, "if this step keeps failing, systemd retries it forever", at: index,
            help: "set StartLimitBurst=, and a StartLimitIntervalSec= longer than that many attempts take"))
      }),
    UnitRule(
      storm, traits: [.misses(.restartSec)],
      .unit { item, report in
        guard item.restarts, let limit = StartLimit(item), limit.interval == 0, limit.delay < 1,
          !sleeps(item),
          let index = item.unit.index(of: .restartSec) ?? item.unit.index(of: .restart)
        else { return }
        let fix =
          item.unit.has(.restartSec)
          ? item.replacingValue(of: index, by: "5s")
          : item.insertion("RestartSec=5s", after: index)
        report.add(
          item.finding(
            storm, "nothing slows down the restarts", at: index, help: "set RestartSec= to a few seconds",
            fix: fix))
      }),
    UnitRule(
      handler,
      .unit { item, report in
        guard item.restarts, let index = item.unit.indices(of: .onFailure).first,
          let limit = StartLimit(item),
          !limit.isReachable, ["always", "on-failure"].contains(item.unit.value(.restart) ?? "no")
        else { return }
        report.add(
          item.finding(
            handler, "the handler never runs: the service restarts forever", at: index,
            related: item.label("restarts without a reachable limit", at: item.unit.index(of: .restart)),
            help: "set StartLimitBurst= and StartLimitIntervalSec= in [Unit]"))
      }),
  ]

  /// Whether each attempt of a service pauses by itself. A loop that waits for something pauses only until that is there.
  private static func sleeps(_ item: UnitCase) -> Bool {
    [.execStartPre, .execStart, .execStartPost, .execStopPost].flatMap(item.commands).contains { command in
      let words = ([command.program] + command.arguments.map(\.text)).flatMap {
        $0.split { " ;/".contains($0) }
      }
      return words.contains("sleep") && !words.contains("do")
    }
  }
}

/// How often a service may start before systemd gives up (systemd.unit(5), StartLimitIntervalSec=).
struct StartLimit {
  /// In seconds; 0 for no limit.
  var interval: Double
  let burst: Int
  /// Between an end and the next start, in seconds.
  let delay: Double
  /// Whether the unit sets the limit itself.
  let isOwn: Bool

  /// `nil` when a value cannot be read.
  init?(_ item: UnitCase) {
    let unit = item.unit
    guard let burst = unit.value(.startLimitBurst).map({ Int($0) }) ?? 5 else { return nil }
    self.burst = burst
    interval = item.seconds(.startLimitInterval, 10)
    delay = item.seconds(.restartSec, 0.1)
    isOwn = unit.has(.startLimitBurst) || unit.has(.startLimitInterval)
  }

  /// Whether a program that fails at once is given up on.
  var isReachable: Bool { interval > 0 && burst > 0 && delay * Double(burst) < interval }
}

extension UnitCase {
  /// Whether systemd starts the service again when it fails.
  var restarts: Bool {
    unit.name.type == .service && !["no", "on-success"].contains(unit.value(.restart) ?? "no")
  }
}
