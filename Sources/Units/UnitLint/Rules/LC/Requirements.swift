import Diagnostics
import SystemdUnits
import UnitGraphs

/// LC017, LC026
enum FailedRequirements {
  static let retry = Rule(
    "LC017", "failed-requirement-not-retried", .note,
    finds:
      "A service that requires another restarting service, and stays down if that one fails its first start.",
    why: """
      If the required service fails its first start, this one fails with "dependency". Restart= does not \
      apply, because its process never ran. The required service recovers, but this one stays down.
      """,
    example: dependant + "# db.service\n[Service]\nType=notify\nExecStart=/bin/db\nRestart=always",
    instead: throughTarget,
    ignoreWhen: "The required service never fails to start, or an operator must check it first.")

  static let deadlock = Rule(
    "LC026", "start-waits-for-later-unit", .warning,
    finds: "A command that runs systemctl start for a unit ordered after this one.",
    why: "systemctl waits for the other unit, which waits for this one. Both hang until a timeout.",
    example: "# a.service\n[Service]\nType=oneshot\nExecStart=/bin/systemctl start b.service\n[Install]\n"
      + "WantedBy=multi-user.target\n# b.service\n[Unit]\nAfter=a.service\n[Service]\nExecStart=/bin/b",
    instead:
      "# a.service\n[Service]\nType=oneshot\nExecStart=/bin/systemctl --no-block start b.service\n[Install]\n"
      + "WantedBy=multi-user.target\n# b.service\n[Unit]\nAfter=a.service\n[Service]\nExecStart=/bin/b")

  static let throughTarget: String =
    dependant + "# db.service\n[Unit]\nWants=db-dependants.target\nAfter=db-dependants.target\n[Service]\n"
    + "Type=notify\nExecStart=/bin/db\nRestart=always\n"
    + "# db-dependants.target\n[Unit]\nDefaultDependencies=no\nConditionPathExists=!/\nWants=app.service"

  static let dependant =
    "# app.service\n[Unit]\nRequires=db.service\nAfter=db.service\n[Service]\nExecStart=/bin/app\nRestart=always\n"
    + "[Install]\nWantedBy=multi-user.target\n"

  static let rules = [
    UnitRule(
      retry,
      .unit { item, report in
        guard item.restarts, let own = item.node else { return }
        item.eachRequirement { other, setting in
          guard other.restarts, other.waitsAtStart,
            let node = other.node, !item.context.index.pullsIn(node, own), !isRelayed(item, by: node),
            other.unit.value(.restartMode) != "direct"
          else { return }
          report.add(
            item.finding(
              retry, "if \(other.unit.name) starts only on a later attempt, nothing starts this unit again",
              at: setting,
              related: other.label("is restarted automatically", at: other.unit.index(of: .restart)),
              help: "replace Requires= with Wants=, or add the target that `imagegen explain LC017` shows"))
        }
      }),
    UnitRule(
      deadlock,
      .unit { item, report in
        guard let own = item.node, item.unit.name.type == .service else { return }
        // The main command of a plain daemon runs when the unit counts as started.
        let isSlow = ["oneshot", "notify", "forking", "dbus"].contains(item.unit.value(.type) ?? "simple")
        for key in isSlow
          ? [SettingKey.execStartPre, .execStart, .execStartPost] : [.execStartPre, .execStartPost]
        {
          for index in item.unit.indices(of: key) {
            for name in started(item.unit, index) {
              guard let node = item.context.graph.node(named: name), node != own,
                item.context.index.isOrdered(own, before: node), !isStopped(item, own, by: node)
              else { continue }
              report.add(
                item.finding(
                  deadlock, "the command waits for \(name), which waits for this unit", at: index,
                  help: "use `systemctl --no-block`, or add Wants=\(name) to this unit"))
            }
          }
        }
      }),
  ]

  /// Whether another unit asks for this one through a relay.
  private static func isRelayed(_ item: UnitCase, by other: Int) -> Bool {
    item.dependants.contains {
      $0.kind.pullsIn && item.context.unit(at: $0.from)?.unit.isRelay == true
        && item.context.index.pullsIn(other, Int($0.from))
    }
  }

  /// Whether the start of another unit stops this one, and with it the command that waits.
  private static func isStopped(_ item: UnitCase, _ own: Int, by other: Int) -> Bool {
    if item.context.name(of: Int32(other)).isShutdownTarget {
      return item.context.index.isStoppedAtShutdown(own)
    }
    return item.dependencies.contains { $0.kind == .conflicts && Int($0.to) == other }
      || item.dependants.contains { $0.kind == .conflicts && Int($0.from) == other }
  }

  /// The units that a command starts and waits for.
  private static func started(_ unit: LoadedUnit, _ setting: Int) -> [String] {
    guard unit.settings[setting].value.contains("systemctl") else { return [] }
    return unit.commands(at: setting).flatMap { command -> [String] in
      guard command.program.split(separator: "/").last == "systemctl" else { return [] }
      let words = command.arguments.map(\.text)
      guard !words.contains("--no-block"), !words.contains("--user"),
        let verb = words.first(where: { !$0.hasPrefix("-") }), ["start", "restart", "isolate"].contains(verb)
      else { return [] }
      return words.filter { !$0.hasPrefix("-") }.dropFirst().map {
        UnitName($0) == nil ? $0 + ".service" : $0
      }
    }
  }
}
