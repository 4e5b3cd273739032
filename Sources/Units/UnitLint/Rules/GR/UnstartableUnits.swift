import Diagnostics
import SystemdUnits
import UnitGraphs

/// GR041, GR045, GR046, GR048
enum UnstartableUnits {
  static let refused = Rule(
    "GR041", "nobody-may-start", .warning, needs: .root,
    finds: "RefuseManualStart=yes in a unit that nothing else starts.",
    why: "It can never run: RefuseManualStart= forbids starting it by hand, and no unit starts it.",
    example: "[Unit]\nRefuseManualStart=yes\n[Service]\nExecStart=/bin/true",
    instead:
      "[Unit]\nRefuseManualStart=yes\n[Service]\nExecStart=/bin/true\n[Install]\nWantedBy=multi-user.target")

  static let namespace = Rule(
    "GR045", "joins-no-namespace", .note,
    finds: "JoinsNamespaceOf= in a unit without PrivateTmp=, PrivateNetwork= or PrivateIPC=.",
    why: "The unit has no private namespace to share, so the line has no effect.",
    example: "# a.service\n[Unit]\nJoinsNamespaceOf=b.service\n[Service]\nExecStart=/bin/true\n" + other,
    instead:
      "# a.service\n[Unit]\nJoinsNamespaceOf=b.service\n[Service]\nExecStart=/bin/true\nPrivateTmp=yes\n"
      + other)

  static let unneeded = Rule(
    "GR046", "stops-when-started", .warning, needs: .root,
    finds: "StopWhenUnneeded=yes in a service that no other unit wants or requires.",
    why: """
      systemd stops it as soon as it has started. Being started by a timer, path or socket does not count as \
      being needed.
      """,
    example: "# a.service\n[Unit]\nStopWhenUnneeded=yes\n[Service]\nExecStart=/bin/true\n# a.timer\n[Timer]\n"
      + "OnBootSec=1min\n[Install]\nWantedBy=timers.target",
    instead: "# a.service\n[Service]\nExecStart=/bin/true\n# a.timer\n[Timer]\nOnBootSec=1min\n[Install]\n"
      + "WantedBy=timers.target")

  static let deepSlice = Rule(
    "GR048", "deep-slice", .note,
    finds: "A slice nested more than six levels deep.",
    why: "Each dash in its name adds a control group level, and each level adds overhead for its processes.",
    example: "[Service]\nExecStart=/bin/true\nSlice=a-b-c-d-e-f-g-h.slice",
    instead: "[Service]\nExecStart=/bin/true\nSlice=a-b.slice")

  private static let other = "# b.service\n[Service]\nExecStart=/bin/true\nPrivateTmp=yes"

  static let rules = [
    UnitRule(
      refused,
      .unit { item, report in
        guard let index = item.unit.index(of: .refuseManualStart), item.unit.flag(.refuseManualStart, false),
          item.unit.hasFile, let node = item.node, !item.unit.name.isTemplate, !item.unit.has(.busName),
          ![.target, .slice, .device].contains(item.unit.name.type), !item.context.index.isStarted(node),
          !item.context.stock.has(item.unit.name), !item.isWantedByDevice
        else { return }
        report.add(
          item.finding(
            refused, "RefuseManualStart= forbids a manual start, and no unit starts this one", at: index,
            help: "add Wants=\(item.unit.name) to another unit, or remove RefuseManualStart="))
      }),
    UnitRule(
      namespace, traits: [.missesEntry],
      .unit { item, report in
        guard let index = item.unit.indices(of: .joinsNamespaceOf).first, item.unit.name.type == .service,
          !item.unit.hasSetting(where: {
            ["PrivateTmp", "PrivateNetwork", "PrivateIPC", "NetworkNamespacePath", "IPCNamespacePath"]
              .contains($0.name)
              && ValueReading.boolean($0.value) != false
          })
        else { return }
        report.add(
          item.finding(
            namespace, "the unit has no private namespace to share", at: index,
            help: "set PrivateTmp=, PrivateNetwork= or PrivateIPC= in both units"))
      }),
    UnitRule(
      unneeded,
      .unit { item, report in
        guard let index = item.unit.index(of: .stopWhenUnneeded), item.unit.flag(.stopWhenUnneeded, false),
          item.isDaemon, !item.unit.name.isTemplate, !item.dependants.contains(where: \.kind.pullsIn),
          !item.context.stock.has(item.unit.name), !item.isWantedByDevice
        else { return }
        report.add(
          item.finding(
            unneeded, "no unit needs this one, so systemd stops it as soon as it has started", at: index,
            help: "remove StopWhenUnneeded=, or add Wants=\(item.unit.name) to another unit"))
      }),
    UnitRule(
      deepSlice,
      .settings(of: [.slice]) { item, report in
        guard let name = UnitName(item.setting.value), name.type == .slice else {
          return
        }
        let depth = name.withoutType.utf8.count { $0 == UInt8(ascii: "-") } + 1
        guard depth > 6 else { return }
        report.add(
          item.atValue(
            deepSlice, "\(name) is nested \(depth) levels deep", help: "use fewer dashes in the name"))
      }),
  ]
}
