internal import Diagnostics
internal import FleetModel
internal import SystemdUnits

/// A named sandbox: what a kind of program may not do.
public struct Preset: Sendable {
  /// A directive of `[Service]`, with a line for each value.
  public struct Setting: Sendable {
    /// For example `SystemCallFilter`.
    public let directive: String
    /// Lines, in order; systemd adds those of a list up.
    public let values: [String]

    init(_ directive: String, _ values: String...) {
      self.directive = directive
      self.values = values
    }
  }

  /// Why a preset has walls less than the strictest one: what its programs could not do behind them.
  public struct Relaxation: Sendable {
    /// The directives that are other than in `network-daemon`, in order of name.
    public let directives: [String]
    /// What needs it, in a sentence without a full stop.
    public let reason: String
  }

  /// `network-daemon`: what a profile calls it.
  public let name: String
  /// Whom it is for, in a sentence without a full stop.
  public let summary: String
  /// What it needs of the service's account.
  public let needsRoot: Bool
  /// In order of directive.
  public let settings: [Setting]
  /// Every difference from `network-daemon`, each in one of them.
  public let relaxations: [Relaxation]
  /// The settings as lines of a unit, in order of their keys.
  let directives: [UnitFile.Directive]

  /// Whether it keeps a service from writing to the host's files.
  public var protectsSystem: Bool { settings.contains { $0.directive == "ProtectSystem" } }

  private init(
    _ name: String, _ summary: String, needsRoot: Bool = false, settings: [Setting],
    because reasons: KeyValuePairs<String, [String]> = [:]
  ) {
    self.name = name
    self.summary = summary
    self.needsRoot = needsRoot
    self.settings = settings.sorted { $0.directive < $1.directive }
    directives = self.settings.flatMap { setting in
      setting.values.map { UnitFile.Directive(setting.directive, $0, .standard("sandbox." + name)) }
    }
    relaxations = reasons.map { Relaxation(directives: $0.value.sorted(), reason: $0.key) }
  }

  /// This preset's settings without some, and with others added or put in their place.
  private func relaxed(
    _ name: String, _ summary: String, without dropped: Set<String> = [], with changed: [Setting] = [],
    because reasons: KeyValuePairs<String, [String]> = [:]
  ) -> Preset {
    let replaced = dropped.union(changed.map(\.directive))
    return Preset(
      name, summary, settings: settings.filter { !replaced.contains($0.directive) } + changed,
      because: reasons)
  }
}

extension Preset {
  /// All of systemd.exec(5)'s walls that a program without devices, privileges or run-time code
  /// generation never meets.
  ///
  /// `SystemCallErrorNumber=` turns a refused call into an error the program can handle. AF_NETLINK stays, because
  /// Go's net package and glibc's getifaddrs list addresses over it, which needs no capability.
  ///
  /// Two walls would cost a server capacity without an error. Behind `ProcSubset=pid`, Go cannot read
  /// `net.core.somaxconn` and listens with a queue of 128. Without `setrlimit`, Go before 1.21 keeps the soft limit of
  /// 1,024 open files; `prlimit64` does the same and is always allowed.
  static let networkDaemon = Preset(
    "network-daemon", "a daemon that communicates over the network and stores its state",
    settings: [
      Setting("CapabilityBoundingSet", ""),
      Setting("LockPersonality", "yes"),
      Setting("MemoryDenyWriteExecute", "yes"),
      Setting("NoNewPrivileges", "yes"),
      Setting("PrivateDevices", "yes"),
      Setting("PrivateMounts", "yes"),
      Setting("PrivateTmp", "yes"),
      Setting("PrivateUsers", "yes"),
      Setting("ProtectClock", "yes"),
      Setting("ProtectControlGroups", "yes"),
      Setting("ProtectHome", "yes"),
      Setting("ProtectHostname", "yes"),
      Setting("ProtectKernelLogs", "yes"),
      Setting("ProtectKernelModules", "yes"),
      Setting("ProtectKernelTunables", "yes"),
      Setting("ProtectProc", "invisible"),
      Setting("ProtectSystem", "strict"),
      Setting("RemoveIPC", "yes"),
      Setting("RestrictAddressFamilies", "AF_INET AF_INET6 AF_NETLINK AF_UNIX"),
      Setting("RestrictNamespaces", "yes"),
      Setting("RestrictRealtime", "yes"),
      Setting("RestrictSUIDSGID", "yes"),
      Setting("SystemCallArchitectures", "native"),
      Setting("SystemCallErrorNumber", "EPERM"),
      Setting("SystemCallFilter", "@system-service", "~@privileged @resources", "setrlimit"),
      Setting("UMask", "0077"),
    ])

  /// What ordinary programs do without saying so, and no more. It still has no capability, no device and no way to
  /// write outside its own directories.
  static let application = networkDaemon.relaxed(
    "application",
    "a program that was not written for a sandbox, such as PostgreSQL, Node.js, Java or Python",
    without: ["MemoryDenyWriteExecute", "PrivateUsers", "ProtectClock", "ProtectProc"],
    with: [Setting("SystemCallFilter", "@system-service @pkey adjtimex clock_adjtime mincore")],
    because: [
      "just-in-time compilers generate code at run time": ["MemoryDenyWriteExecute"],
      "monitors read the entries of other processes in /proc": ["ProtectProc"],
      "a private user namespace shows every other local user as nobody, which breaks peer authentication": [
        "PrivateUsers"
      ],
      "servers set their own user, limits and priorities, and monitors read the clock's state with adjtimex":
        [
          "ProtectClock", "SystemCallFilter",
        ],
    ])

  /// Storage engines work on files: raw disks are an exception with a reason, as they let a daemon
  /// write past every file system.
  static let storageDaemon = networkDaemon.relaxed(
    "storage-daemon", "a daemon that stores data in files and tunes its I/O",
    with: [Setting("SystemCallFilter", "@system-service", "~@privileged")],
    because: [
      "I/O priorities and memory placement need ioprio_set, mbind and sched_setaffinity of @resources": [
        "SystemCallFilter"
      ]
    ])

  static let networkController = networkDaemon.relaxed(
    "network-controller", "a daemon that creates interfaces, routes and packet filters",
    without: ["PrivateDevices", "PrivateUsers", "ProtectKernelTunables"],
    with: [
      Setting("AmbientCapabilities", "CAP_NET_ADMIN CAP_NET_RAW"),
      Setting("CapabilityBoundingSet", "CAP_NET_ADMIN CAP_NET_RAW"),
      Setting("DeviceAllow", "/dev/net/tun rw"),
      Setting("DevicePolicy", "closed"),
      Setting("RestrictAddressFamilies", "AF_INET AF_INET6 AF_NETLINK AF_PACKET AF_UNIX"),
    ],
    because: [
      "links, routes and rules need CAP_NET_ADMIN, raw packets need CAP_NET_RAW": [
        "AmbientCapabilities", "CapabilityBoundingSet",
      ],
      "a capability in a private user namespace has no effect on the host's network": ["PrivateUsers"],
      "the daemon enables forwarding in /proc/sys/net": ["ProtectKernelTunables"],
      "the daemon creates tunnels through /dev/net/tun, the only device it may use": [
        "DeviceAllow", "DevicePolicy", "PrivateDevices",
      ],
      "the daemon reads packets from interfaces through AF_PACKET": ["RestrictAddressFamilies"],
    ])

  static let virtualMachineManager = networkDaemon.relaxed(
    "virtual-machine-manager", "a daemon that starts virtual machines",
    without: ["MemoryDenyWriteExecute", "PrivateDevices", "PrivateUsers"],
    with: [
      Setting("AmbientCapabilities", "CAP_NET_ADMIN"),
      Setting("CapabilityBoundingSet", "CAP_NET_ADMIN"),
      Setting(
        "DeviceAllow", "/dev/kvm rw", "/dev/net/tun rw", "/dev/vhost-net rw", "/dev/vhost-vsock rw"),
      Setting("DevicePolicy", "closed"),
      Setting("RestrictAddressFamilies", "AF_INET AF_INET6 AF_NETLINK AF_UNIX AF_VSOCK"),
      Setting("SupplementaryGroups", "kvm"),
      Setting("SystemCallFilter", "@system-service", "~@privileged"),
    ],
    because: [
      "emulators generate code at run time": ["MemoryDenyWriteExecute"],
      "creating tap devices and attaching them to bridges needs CAP_NET_ADMIN": [
        "AmbientCapabilities", "CapabilityBoundingSet",
      ],
      "a capability in a private user namespace has no effect on the host's network": ["PrivateUsers"],
      "virtual machines need /dev/kvm (group kvm on Debian and NixOS) and the devices of their networks":
        [
          "DeviceAllow", "DevicePolicy", "PrivateDevices", "SupplementaryGroups",
        ],
      "virtual machines talk to their host over AF_VSOCK": ["RestrictAddressFamilies"],
      "pinning virtual machines to CPUs and memory needs sched_setaffinity and mbind of @resources": [
        "SystemCallFilter"
      ],
    ])

  static let containerHost = Preset(
    Sandbox.containerHostPreset,
    "a container runtime or node agent, such as containerd or k3s",
    needsRoot: true, settings: [Setting("Delegate", "yes")],
    because: [
      "the agent's mounts must reach the host, but these settings give it a private mount namespace": [
        "PrivateDevices", "PrivateMounts", "PrivateTmp", "ProtectControlGroups", "ProtectHome",
        "ProtectKernelLogs", "ProtectKernelModules", "ProtectKernelTunables", "ProtectProc", "ProtectSystem",
      ],
      "containers inherit every restriction of the agent that starts them": [
        "CapabilityBoundingSet", "MemoryDenyWriteExecute", "NoNewPrivileges", "PrivateUsers", "ProtectClock",
        "ProtectHostname", "RestrictAddressFamilies", "RestrictNamespaces", "RestrictSUIDSGID",
        "SystemCallFilter", "LockPersonality", "RestrictRealtime", "SystemCallArchitectures",
        "SystemCallErrorNumber",
      ],
      "the agent manages control groups for its containers": ["Delegate"],
      "volumes and shared memory need the owners and modes that containers request": ["RemoveIPC", "UMask"],
    ])

  /// The superuser's files, which hold the node's secrets, but none of the superuser's powers: the
  /// step runs as root with an empty capability set (docs/decisions.md).
  static let firstBootStep = networkDaemon.relaxed(
    "first-boot-step", "a first-boot step that sends HTTPS requests, writes its marker file and exits")

  /// For programs whose unit the profile writes in full.
  static let none = Preset(
    "none", "no restrictions, except for those of a dynamic user", settings: [])
}
