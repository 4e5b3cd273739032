import Diagnostics
import SystemdUnits
import UnitGraphs

/// GR035, GR056
enum UnreachableUnit {
  static let rule = Rule(
    "GR035", "unreachable-unit", .warning, needs: .root,
    finds: "A service, socket or path unit that has no [Install], dependent unit, trigger or bus name.",
    why: "It only runs if someone starts it by hand.",
    example: "[Service]\nExecStart=/bin/true",
    instead: "[Service]\nExecStart=/bin/true\n[Install]\nWantedBy=multi-user.target",
    ignoreWhen: "The unit is meant to be started by hand, or by a program that calls systemctl.")

  static let daemon = Rule(
    "GR056", "daemon-without-install", .warning,
    finds: "A service with Restart= that has no [Install], and that no other file of the project names.",
    why: "systemctl enable has no effect, so the service does not start at boot.",
    example: "[Service]\nExecStart=/bin/serverd\nRestart=always",
    instead: "[Service]\nExecStart=/bin/serverd\nRestart=always\n[Install]\nWantedBy=multi-user.target",
    ignoreWhen: "A program, a rule of udev or a unit of another package starts the service.")

  /// In a whole system, GR035 is certain.
  static let daemonRule = UnitRule(
    daemon,
    .units(having: [.restart]) { item, report in
      let unit = item.unit
      let triggers = ["socket", "timer", "path"].map { "\(unit.name.withoutType).\($0)" }
      // A service that is bound to a device is udev's to start.
      guard item.context.isOpen, item.isDaemon, unit.value(.restart) ?? "no" != "no", item.isStartedByNothing,
        !unit.settings.contains(where: {
          $0.sectionName.lowercased().hasPrefix("inst") || $0.name == "WantedBy"
        }),
        !unit.has(.bindsTo), !unit.has(.stopWhenUnneeded), !unit.has(.sockets),
        item.dependants.allSatisfy(\.kind.isOrdering),
        !item.context.stock.namedInProject.contains(unit.name.description),
        !triggers.contains(where: item.context.stock.isInProject), !item.isNamedByNeighbour
      else { return }
      report.add(
        item.finding(
          daemon, "\(unit.name) cannot be enabled, and no other file starts it", at: unit.index(of: .restart),
          help: "add [Install] with WantedBy=\(item.runner.bootTarget)"))
    })

  static let unitRule = UnitRule(
    rule,
    .unit { item, report in
      let unit = item.unit
      guard item.isStartedByNothing else { return }
      let target =
        item.context.isUser && unit.name.type == .service ? "default.target" : unit.name.type.usualTarget
      report.add(
        item.finding(
          rule, "nothing starts \(unit.name)",
          help: "add [Install] with WantedBy=\(target), or Wants=\(unit.name) to another unit"))
    })
}

extension UnitCase {
  /// Whether a command of another unit names this one, and so may start it.
  fileprivate var isNamedByNeighbour: Bool {
    let name = unit.name.description.utf8
    return context.set.units.prefix(LintChecks.maximum).contains { other in
      other !== unit && other.settings.contains { $0.kind == .exec && $0.value.utf8.contains(run: name) }
    }
  }

  fileprivate var isStartedByNothing: Bool {
    // What systemd ships is started by itself, by generators or by udev.
    guard unit.hasFile, !unit.name.isTemplate, !context.stock.has(unit.name),
      [.service, .socket, .path].contains(unit.name.type), let node
    else { return false }
    return !context.index.isStarted(node) && !unit.has(.busName) && !context.isAlso(unit.name)
      && !unit.has(.partOf) && !unit.isOfInitrd && !isWantedByDevice
      // Others use it to be stopped and restarted together.
      && !dependants.contains { $0.kind == .partOf }
  }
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
