import Diagnostics
import SystemdUnits
import UnitGraphs

/// LC012, LC016, LC020, LC024, LC032
enum StopRules {
  static let killMode = Rule(
    "LC012", "processes-left-behind", .warning,
    finds: "KillMode=none in a daemon without a stop command.",
    why: """
      Processes that outlive the unit keep ports and files open, are never restarted, and keep file systems \
      busy at shutdown. systemd itself calls KillMode=none unsafe.
      """,
    example: "[Service]\nExecStart=/bin/serverd\nKillMode=none",
    instead: "[Service]\nExecStart=/bin/serverd\nKillMode=mixed",
    ignoreWhen: "The processes belong to something else, such as login sessions or containers.")
  static let children = Rule(
    "LC032", "children-left-behind", .note,
    finds: "KillMode=process, or KillMode=none in a service that ends its processes itself.",
    why: "Processes that outlive the unit keep ports and files open.",
    example: "[Service]\nExecStart=/bin/a\nKillMode=process",
    instead: "[Service]\nExecStart=/bin/a\nKillMode=mixed",
    ignoreWhen: "The processes belong to something else, such as login sessions or containers.")

  static let drain = Rule(
    "LC016", "stopped-before-it-is-done", .note,
    finds: "A stop command that can take longer than TimeoutStopSec= allows, or KillSignal=SIGKILL.",
    why: "The service loses data that it is still writing.",
    example: "[Service]\nExecStart=/bin/serverd\nExecStop=/bin/sh -c 'drain; sleep 120'",
    instead: "[Service]\nExecStart=/bin/serverd\nExecStop=/bin/sh -c 'drain; sleep 120'\nTimeoutStopSec=150s",
    ignoreWhen: "The program has no data to lose.")

  static let endlessStart = Rule(
    "LC020", "start-without-limit", .note,
    finds: "TimeoutStartSec=infinity in a daemon that waits for the network and has Restart=.",
    why: """
      If the start hangs, for example on a connection that gets no answer, it never fails, so systemd never \
      restarts the service.
      """,
    example: "[Unit]\nWants=network-online.target\nAfter=network-online.target\n[Service]\nType=notify\n"
      + "ExecStart=/bin/serverd\nRestart=always\nTimeoutStartSec=infinity",
    instead: "[Unit]\nWants=network-online.target\nAfter=network-online.target\n[Service]\nType=notify\n"
      + "ExecStart=/bin/serverd\nRestart=always\nTimeoutStartSec=10min",
    ignoreWhen: "The program has its own timeout.")

  static let zero = Rule(
    "LC024", "timeout-zero-is-infinite", .note,
    finds: "TimeoutStartSec=0, TimeoutStopSec=0 or TimeoutSec=0.",
    why: "systemd reads 0 as no timeout, not as an immediate one: a stop that hangs blocks the shutdown.",
    example: "[Service]\nExecStart=/bin/serverd\nTimeoutStopSec=0",
    instead: "[Service]\nExecStart=/bin/serverd\nTimeoutStopSec=infinity")

  static let rules = [
    UnitRule(
      killMode, splits: [children], traits: [.misses(.execStop)],
      .settings(of: [.killMode]) { item, report in
        guard ["none", "process"].contains(item.setting.value),
          // Whoever manages control groups of its own, as container engines do, leaves containers running.
          item.setting.value == "none" || !item.unit.isDelegated
        else { return }
        let isNone = item.setting.value == "none"
        // A manager of virtual machines leaves its guests running for the same reason.
        guard isNone || !item.unit.values(.deviceAllow).contains(where: { $0.hasPrefix("/dev/kvm") }) else {
          return
        }
        // A stop command may end the processes itself, and a oneshot's are over by then.
        let staysAlive: Bool =
          isNone && !item.unit.has(.execStop) && !item.unit.has(.execStopPost)
          && item.unit.value(.type) != "oneshot"
        report.add(
          item.atValue(
            staysAlive ? killMode : children,
            "\(isNone ? "no process is" : "only the main process is") stopped with the unit",
            help: "use KillMode=mixed",
            fix: item.replacing(0..<item.setting.value.utf8.count, by: "mixed", .unsafe)))
      }),
    UnitRule(
      drain,
      .unit { item, report in
        guard item.isDaemon else { return }
        if let index = item.unit.index(of: .killSignal),
          ["SIGKILL", "KILL", "9"].contains(item.unit.settings[index].value)
        {
          report.add(
            item.finding(
              drain, "systemd kills the service without giving it time to finish", at: index,
              help: "use SIGTERM"))
        }
        let limit = item.stopTimeout
        for index in item.unit.indices(of: .execStop) where item.unit.settings[index].value.contains("sleep")
        {
          let words = item.unit.settings[index].value.split { " ;\t()'\"".contains($0) }
          let pauses = words.indices.dropLast().filter {
            words[$0] == "sleep" || words[$0].hasSuffix("/sleep")
          }
          let longest = pauses.compactMap { ValueReading.seconds(String(words[$0 + 1])) }.max() ?? 0
          guard longest >= limit, longest.isFinite else { continue }
          report.add(
            item.finding(
              drain,
              "the stop command can take \(Int(longest)) s, but systemd ends it after \(Int(limit)) s",
              at: index,
              help: "set TimeoutStopSec=\(Int(min(longest, 1e6)) + 30)"))
        }
      }),
    UnitRule(
      endlessStart,
      .unit { item, report in
        guard item.isDaemon, item.restarts,
          ["notify", "notify-reload", "forking", "dbus"].contains(
            item.unit.value(.type) ?? "simple"), item.startTimeout == nil,
          item.unit.indices(of: .after).contains(where: {
            item.unit.names(at: $0).contains("network-online.target")
          }), let index = item.unit.index(of: .timeoutStartSec) ?? item.unit.index(of: .timeoutSec)
        else { return }
        report.add(
          item.finding(
            endlessStart, "a start that hangs never fails, so systemd never restarts the service", at: index,
            help: "set a timeout longer than any normal start"))
      }),
    UnitRule(
      zero,
      .settings(of: [.timeoutStartSec, .timeoutStopSec, .timeoutSec]) { item, report in
        guard item.setting.section == .service, ValueReading.seconds(item.setting.value) == 0
        else { return }
        report.add(
          item.atValue(
            zero, "0 disables the timeout", help: "set a timeout, or write infinity if you mean none",
            fix: item.replacing(0..<item.setting.value.utf8.count, by: "infinity", .safe)))
      }),
  ]
}

extension UnitCase {
  /// How long a stop may take, in seconds.
  fileprivate var stopTimeout: Double {
    let value = unit.value(.timeoutStopSec) ?? unit.value(.timeoutSec)
    let seconds = value.map { ValueReading.seconds($0) ?? 90 } ?? 90
    return seconds > 0 ? seconds : .infinity
  }
}

extension LoadedUnit {
  /// Whether the unit's programs manage its control groups (systemd.resource-control(5), Delegate=).
  fileprivate var isDelegated: Bool {
    guard let value = settings.last(where: { $0.name == "Delegate" })?.value else { return false }
    return ValueReading.boolean(value) ?? !value.isEmpty
  }
}
