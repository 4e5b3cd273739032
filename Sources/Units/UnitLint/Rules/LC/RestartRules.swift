import Diagnostics
import SystemdUnits
import UnitGraphs

/// LC001, LC002, LC003
enum RestartRules {
  static let rules = [onFailureRule, neverRule, oneshotRule]

  static let onFailure = Rule(
    "LC001", "clean-exit-is-final", .note,
    finds: "A daemon with Restart=on-failure.",
    why: """
      Many daemons exit with status 0 on SIGTERM or after losing a quorum. systemd does not restart them \
      then, and the unit does not look failed.
      """,
    example: "[Service]\nType=notify\nExecStart=/bin/serverd\nRestart=on-failure",
    instead: "[Service]\nType=notify\nExecStart=/bin/serverd\nRestart=always",
    ignoreWhen: "The daemon exits deliberately, for example when idle.")

  static let never = Rule(
    "LC002", "no-restart", .note,
    finds: "A daemon that waits for the network but has no Restart=.",
    why: "It stays down after its first crash.",
    example:
      "[Unit]\nWants=network-online.target\nAfter=network-online.target\n[Service]\nExecStart=/bin/serverd",
    instead:
      "[Unit]\nWants=network-online.target\nAfter=network-online.target\n[Service]\nExecStart=/bin/serverd\nRestart=always"
  )

  static let oneshot = Rule(
    "LC003", "oneshot-restart", .error,
    finds: "Type=oneshot with Restart=always or on-success.",
    why: "systemd refuses the unit, because it would restart forever.",
    example: "[Service]\nType=oneshot\nExecStart=/bin/true\nRestart=always",
    instead: "[Service]\nType=oneshot\nExecStart=/bin/true\nRestart=on-failure")

  static let onFailureRule = UnitRule(
    onFailure,
    .unit { item, report in
      guard item.isDaemon, item.unit.value(.restart) == "on-failure",
        let index = item.unit.index(of: .restart)
      else { return }
      report.add(
        item.finding(
          onFailure, "systemd does not restart the daemon after a clean exit", at: index,
          help: "use Restart=always if the daemon must never stop by itself"))
    })

  static let neverRule = UnitRule(
    never, traits: [.misses(.restart)],
    .unit { item, report in
      guard item.isDaemon, item.unit.index(of: .restart) == nil, !item.hasMisspelt(.restart),
        !item.unit.flag(.remainAfterExit, false),
        item.unit.values(.after).contains(where: { UnitWords.names($0).contains("network-online.target") }),
        let command = item.unit.indices(of: .execStart).first
      else { return }
      report.add(
        item.finding(
          never, "the daemon has no Restart=", at: command, help: "add Restart=always and RestartSec="))
    })

  static let oneshotRule = UnitRule(
    oneshot,
    .unit { item, report in
      guard item.unit.name.type == .service, item.unit.value(.type) == "oneshot",
        let restart = item.unit.value(.restart), restart == "always" || restart == "on-success",
        let index = item.unit.index(of: .restart)
      else { return }
      report.add(
        item.finding(
          oneshot, "Type=oneshot cannot be combined with Restart=\(restart)", at: index,
          help: "use Restart=on-failure; to repeat the command, add a timer",
          fix: item.replacingValue(of: index, by: "on-failure")))
    })
}

extension UnitCase {
  /// Whether the unit is a service that is to run on and on.
  var isDaemon: Bool {
    guard unit.name.type == .service, unit.hasFile || unit.has(.execStart),
      !unit.indices(of: .execStart).isEmpty
    else { return false }
    return unit.value(.type) != "oneshot"
  }

  /// Whether the service's start waits for something that may fail. A plain daemon counts as started once it runs.
  var waitsAtStart: Bool {
    let steps: [Int] = unit.indices(of: .execStartPre) + unit.indices(of: .execStartPost)
    return !["simple", "exec", "idle"].contains(unit.value(.type) ?? "simple")
      || steps.flatMap(unit.commands(at:)).contains { !$0.ignoresFailure }
  }

  /// Replaces a setting's value.
  func replacingValue(of setting: Int, by value: String) -> Fix? {
    let fragment = unit.fragment(of: setting)
    guard fragment.source != nil, let span = fragment.valueSpan(unit.settings[setting]) else { return nil }
    return Fix(.unsafe, [.init(span, value)])
  }
}
