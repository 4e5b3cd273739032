import Diagnostics
import SystemdUnits
import UnitGraphs

/// MT002, MT003, MT006, MT007, MT008
enum MountSettings {
  static let what = Rule(
    "MT002", "mount-without-what", .error,
    finds: "A mount unit without What=.",
    why: "systemd refuses the unit.",
    example: "# srv.mount\n[Mount]\nWhere=/srv", instead: "# srv.mount\n[Mount]\nWhat=/dev/vdb1\nWhere=/srv")

  static let network = Rule(
    "MT003", "mount-holds-up-the-boot", .note,
    finds:
      "Network storage (iSCSI, NBD, DRBD, RBD) without _netdev, or a data disk required by local-fs.target.",
    why: """
      Without _netdev, systemd waits for the mount before the network is up. If a disk that local-fs.target \
      requires is missing, the boot ends in the emergency shell, which cannot be reached over ssh.
      """,
    example: "# srv.mount\n[Mount]\nWhat=/dev/nbd0\nWhere=/srv\n[Install]\nWantedBy=multi-user.target",
    instead: "# srv.mount\n[Mount]\nWhat=/dev/nbd0\nWhere=/srv\nOptions=_netdev\n[Install]\n"
      + "WantedBy=multi-user.target",
    ignoreWhen: "The machine must not boot without the disk.")

  static let interface = Rule(
    "MT006", "mount-on-kernel-interface", .error,
    finds: "A mount unit for /proc, /sys, /dev, /run or another path that systemd mounts itself.",
    why: "systemd refuses the unit: \"Cannot create mount unit for API file system\".",
    example: "# proc.mount\n[Mount]\nWhat=proc\nWhere=/proc\nType=proc",
    instead: "# srv-proc.mount\n[Mount]\nWhat=proc\nWhere=/srv/proc\nType=proc")

  static let table = Rule(
    "MT007", "fstab-option-in-unit", .note,
    finds: "Options in a mount unit that only work in fstab: x-systemd.*, auto, noauto.",
    why: """
      systemd reads these options only when it generates units from fstab. In a mount unit they have no \
      effect.
      """,
    example: "# srv.mount\n[Mount]\nWhat=/dev/vdb1\nWhere=/srv\nOptions=noatime,x-systemd.device-timeout=5s",
    instead: "# srv.mount\n[Mount]\nWhat=/dev/vdb1\nWhere=/srv\nOptions=noatime\nTimeoutSec=5s")

  static let nofail = Rule(
    "MT008", "nofail-but-required", .warning,
    finds: "The option nofail in a mount that a boot target requires.",
    why: """
      In a mount unit, nofail only removes the ordering before the target. The requirement remains, so a \
      missing disk makes the target fail.
      """,
    example:
      "# srv.mount\n[Mount]\nWhat=/dev/vdb1\nWhere=/srv\nOptions=nofail\n[Install]\nRequiredBy=local-fs.target",
    instead:
      "# srv.mount\n[Mount]\nWhat=/dev/vdb1\nWhere=/srv\nOptions=nofail\n[Install]\nWantedBy=local-fs.target")

  static let rules = [
    UnitRule(
      what, traits: [.restsOnFileName(.dropIn)],
      .unit { item, report in
        guard item.unit.name.type == .mount, item.isKnown, item.unit.value(.what) == nil else { return }
        report.add(
          item.finding(
            what, "the mount unit has no What=", at: item.unit.index(of: .wherePath),
            help: "add What="))
      }),
    UnitRule(
      network, .unit(checkNetwork)),
    UnitRule(
      interface,
      .unit { item, report in
        guard item.unit.name.type == .mount, let index = item.unit.index(of: .wherePath) else { return }
        let own = [
          "/proc", "/sys", "/dev", "/run", "/dev/shm", "/dev/pts", "/sys/fs/cgroup", "/sys/kernel/security",
          "/sys/fs/bpf", "/sys/fs/pstore", "/sys/firmware/efi/efivars",
        ]
        let path = item.unit.settings[index].value
        let place = path.utf8.count > 1 && path.hasSuffix("/") ? String(path.dropLast()) : path
        guard own.contains(place) else { return }
        report.add(
          item.finding(
            interface, "systemd mounts \(place) itself and refuses a unit for it", at: index,
            help: "delete the unit, or choose another mount point"))
      }),
    UnitRule(
      table,
      .settings(of: [.options]) { item, report in
        guard item.unit.name.type == .mount else { return }
        let options = item.setting.value.split(separator: ",").map(String.init)
        let readInUnits = ["x-systemd.device-bound", "x-systemd.graceful-option"]
        let idle = options.filter {
          $0.hasPrefix("x-systemd.") && !readInUnits.contains(where: $0.hasPrefix) || $0 == "noauto"
            || $0 == "auto"
        }
        guard !idle.isEmpty else { return }
        let rest = options.filter { !idle.contains($0) }.joined(separator: ",")
        report.add(
          item.atValue(
            table, "only fstab supports \(idle.joined(separator: ","))",
            help: "use unit settings instead: TimeoutSec=, After=, [Install]",
            fix: rest.isEmpty
              ? item.owner.removal(of: item.index)
              : item.replacing(0..<item.setting.value.utf8.count, by: rest, .unsafe)))
      }),
    UnitRule(
      nofail,
      .unit { item, report in
        guard item.unit.name.type == .mount, let index = item.unit.index(of: .options),
          item.unit.settings[index].value.split(separator: ",").contains("nofail"),
          let edge = item.bootRequirement
        else { return }
        let target = item.context.name(of: edge.from)
        report.add(
          item.finding(
            nofail, "\(target) requires this mount and fails without the disk, despite nofail", at: index,
            related: item.context.graph.span(of: edge).map {
              [Label(item.context.graph.describe(edge), at: $0)]
            } ?? [],
            help: "use WantedBy=\(target)"))
      }),
  ]

  @Sendable private static func checkNetwork(_ item: UnitCase, _ report: inout Report) {
    guard item.unit.name.type == .mount, let index = item.unit.index(of: .what) else { return }
    let device = item.unit.settings[index].value
    let options = (item.unit.value(.options) ?? "").split(separator: ",")
    let isRemote =
      ["/dev/nbd", "/dev/drbd", "/dev/rbd"].contains(where: device.hasPrefix)
      || (device.hasPrefix("/dev/disk/") && device.contains("iscsi"))
    if isRemote, !options.contains("_netdev") {
      let settings = item.unit.index(of: .options)
      report.add(
        item.finding(
          network, "\(device) needs the network, but the mount does not have the option _netdev", at: index,
          help: "add _netdev to Options=",
          fix: settings.map {
            item.replacingValue(of: $0, by: item.unit.settings[$0].value + ",_netdev")
          } ?? item.insertion("Options=_netdev", after: index)))
    }
    let path = item.unit.value(.wherePath) ?? "/"
    let system = [
      "/", "/usr", "/boot", "/boot/efi", "/efi", "/var", "/etc", "/nix", "/nix/store", "/tmp", "/var/tmp",
    ]
    guard device.hasPrefix("/dev/"), !system.contains(path), !options.contains("nofail"),
      let edge = item.bootRequirement
    else { return }
    report.add(
      item.finding(
        network,
        """
        if \(device) is missing, \(item.context.name(of: edge.from)) fails and the boot ends in the \
        emergency shell
        """, at: index,
        related: item.context.graph.span(of: edge).map { [Label(item.context.graph.describe(edge), at: $0)] }
          ?? [],
        help: "use WantedBy= and the option nofail"))
  }
}

extension UnitCase {
  /// The dependency by which a target of the boot requires the unit.
  fileprivate var bootRequirement: DependencyEdge? {
    dependants.first { edge in
      edge.kind.isMandatory
        && ["local-fs.target", "remote-fs.target", "sysinit.target", "multi-user.target"].contains(
          context.name(of: edge.from))
    }
  }
}
