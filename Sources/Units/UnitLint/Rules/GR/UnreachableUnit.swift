import Diagnostics
import SystemdUnits
import UnitGraphs

/// GR035
enum UnreachableUnit {
  static let rule = Rule(
    "GR035", "unreachable-unit", .warning, needs: .root,
    finds: "A service, socket or path unit that has no [Install], dependent unit, trigger or bus name.",
    why: "It only runs if someone starts it by hand.",
    example: "[Service]\nExecStart=/bin/true",
    instead: "[Service]\nExecStart=/bin/true\n[Install]\nWantedBy=multi-user.target",
    ignoreWhen: "The unit is meant to be started by hand, or by a program that calls systemctl.")

  static let unitRule = UnitRule(
    rule,
    nearMisses: [
      "# a.service\n[Service]\nExecStart=/bin/true\n# a.timer\n[Timer]\nOnBootSec=5\n[Install]\nWantedBy=timers.target",
      "# b@.service\n[Service]\nExecStart=/bin/true",
      "# a.service\n[Service]\nExecStart=/bin/true\n# b.service\n[Unit]\nOnFailure=a.service\n[Service]\nExecStart=/bin/true\n"
        + "[Install]\nWantedBy=multi-user.target",
      "# all.service\n[Service]\nType=oneshot\nExecStart=/bin/true\n# a.service\n[Unit]\nPartOf=all.service\n[Service]\n"
        + "ExecStart=/bin/a\n[Install]\nWantedBy=multi-user.target",
    ],
    .unit { item, report in
      let unit = item.unit
      // What systemd ships is started by itself, by generators or by udev.
      guard unit.hasFile, !unit.name.isTemplate, !item.context.stock.has(unit.name),
        [.service, .socket, .path].contains(unit.name.type),
        let node = item.node, !item.context.index.isStarted(node), !unit.has(.busName),
        !item.context.isAlso(unit.name), !unit.has(.partOf), !unit.isOfInitrd,
        !item.isWantedByDevice,
        // Others use it to be stopped and restarted together.
        !item.dependants.contains(where: { $0.kind == .partOf })
      else { return }
      let target =
        item.context.isUser && unit.name.type == .service ? "default.target" : unit.name.type.usualTarget
      report.add(
        item.finding(
          rule, "nothing starts \(unit.name)",
          help: "add [Install] with WantedBy=\(target), or Wants=\(unit.name) to another unit"))
    })
}

extension UnitType {
  /// The target that usually wants units of this type.
  fileprivate var usualTarget: String {
    switch self {
    case .socket: "sockets.target"
    case .path: "paths.target"
    default: "multi-user.target"
    }
  }
}
