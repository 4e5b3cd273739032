import Diagnostics
import SystemdUnits
import UnitGraphs

/// GR037, GR052
enum EarlyShutdown {
  static let rule = Rule(
    "GR037", "no-shutdown-order", .warning,
    finds: """
      A service with DefaultDependencies=no that no shutdown stops: it lacks Conflicts=shutdown.target, and requires \
      no unit that is stopped. Or one with a stop command for which the shutdown does not wait.
      """,
    why: """
      systemd does not stop it at shutdown. It is killed at the very end, when file systems should already \
      be unmounted.
      """,
    example: "[Unit]\nDefaultDependencies=no\n[Service]\n" + commands,
    instead: "[Unit]\nDefaultDependencies=no\nConflicts=shutdown.target\nBefore=shutdown.target\n[Service]\n"
      + commands,
    ignoreWhen: "The service is short-lived, or must run until the very end.")
  static let idle = Rule(
    "GR052", "killed-at-shutdown", .note,
    finds: """
      A service with DefaultDependencies=no that no shutdown stops, and that has no stop command or files \
      of its own.
      """,
    why: "systemd kills it at the very end of the shutdown.",
    example:
      "[Unit]\nDefaultDependencies=no\n[Service]\nExecStart=/bin/a\n[Install]\nWantedBy=sysinit.target",
    instead:
      "[Unit]\nDefaultDependencies=no\nConflicts=shutdown.target\nBefore=shutdown.target\n[Service]\nExecStart=/bin/a\n[Install]\nWantedBy=sysinit.target",
    ignoreWhen: "The service has nothing to lose, or must run until the very end.")

  private static let install = "[Install]\nWantedBy=sysinit.target"
  private static let commands = "ExecStart=/bin/a\nExecStop=/bin/a --flush\n" + install

  static let unitRule = UnitRule(
    rule, splits: [idle], traits: [.missesDependency],
    .unit { item, report in
      let unit = item.unit
      guard unit.name.type == .service, let index = unit.index(of: .defaultDependencies),
        !unit.flag(.defaultDependencies, true), !unit.isOfInitrd
      else { return }
      // A oneshot is over long before, unless it stays to do something when it is stopped.
      let acts = [SettingKey.execStop, .execStopPost].contains { key in
        item.commands(key).contains { !$0.program.hasSuffix("/true") }
      }
      if unit.value(.type) == "oneshot", !(acts && unit.flag(.remainAfterExit, false)) { return }
      // What udev or a shutdown starts has its reasons, and so has systemd.
      guard let node = item.node,
        !item.context.index.isStoppedAtShutdown(node) || acts && item.stopsWithoutOrder(node),
        item.context.index.isStarted(node),
        !item.context.stock.has(unit.name), !item.startsAtShutdown
      else { return }
      let lacking = [SettingKey.conflicts, .before].filter { key in
        !unit.values(key).contains { value in
          UnitWords.names(value).contains {
            $0 == "shutdown.target" || $0 == "umount.target" || $0 == "final.target"
          }
        }
      }
      guard !lacking.isEmpty else { return }
      // What only waits for the end may wait for the very end. Conflicts= shows that a stop was meant, and so
      // does Before= beside a stop command.
      // What a oneshot undoes is mostly gone with the system: mounts, swap, settings of the kernel.
      let isMissed =
        acts && (unit.value(.type) != "oneshot" || lacking.count == 1) || lacking == [.before]
        || unit.has(.stateDirectory)
        || unit.has(.logsDirectory)
      let lines = lacking.map { "\($0.rawValue)=shutdown.target" }
      report.add(
        item.finding(
          isMissed ? rule : idle,
          lacking.contains(.conflicts)
            ? "nothing stops this service at shutdown: it has no default dependencies"
            : "the shutdown does not wait until this service has stopped", at: index,
          help: "add \(lines.joined(separator: " and "))",
          // Some must run until the very end, as what keeps a RAID array in order.
          fix: item.insertion(lines.joined(separator: "\n"), after: index)))
    })
}

extension UnitCase {
  /// Returns whether the unit conflicts with shutdown.target, but is ordered with nothing that the shutdown waits for.
  fileprivate func stopsWithoutOrder(_ node: Int) -> Bool {
    guard lists("shutdown.target", in: .conflicts) else { return false }
    let edges = Array(context.index.outgoing[node]) + context.index.incoming[node]
    return !edges.contains {
      $0.later == Int32(node) && context.index.isStoppedAtShutdown(Int($0.earlier ?? 0))
    }
      && !edges.contains { $0.kind.isOrdering && context.name(of: $0.later ?? 0).isShutdownTarget }
  }

  /// Whether a shutdown starts the unit, or it has its place before the last steps of one, as a splash screen has.
  fileprivate var startsAtShutdown: Bool {
    if dependants.contains(where: { $0.kind.pullsIn && context.name(of: $0.from).isShutdownTarget }) {
      return true
    }
    return unit.indices(of: .before).flatMap { unit.names(at: $0) }.contains { name in
      ["systemd-halt.", "systemd-poweroff.", "systemd-reboot.", "systemd-kexec.", "final."].contains(
        where: name.hasPrefix)
    }
  }
}

extension LoadedUnit {
  /// Whether the unit runs in an initrd only, which ends without a shutdown: it asks for one (systemd.unit(5),
  /// initrd-release), or has its place among units that only an initrd has.
  var isOfInitrd: Bool {
    settings.indices.contains { index in
      let setting = settings[index]
      if setting.kind == .condition {
        return setting.value.hasSuffix("/etc/initrd-release") && !setting.value.contains("!")
      }
      return names(at: index).contains { name in
        ["initrd-", "initrd.", "sysroot.", "sysroot-", "dracut-", "ignition-"].contains(where: name.hasPrefix)
      }
    }
  }
}
