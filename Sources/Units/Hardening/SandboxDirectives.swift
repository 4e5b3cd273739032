internal import Diagnostics

/// The directives of `[Service]` that make up a sandbox: systemd.exec(5), "CAPABILITIES",
/// "SECURITY", "MANDATORY ACCESS CONTROL", "SANDBOXING", "SYSTEM CALL FILTERING", and of
/// systemd.resource-control(5) what limits networks and devices. As of systemd 252.
enum SandboxDirectives {
  static let names =
    """
    AmbientCapabilities AppArmorProfile BindPaths BindReadOnlyPaths CapabilityBoundingSet Delegate
    DeviceAllow DevicePolicy ExecPaths IPAddressAllow IPAddressDeny IPCNamespacePath
    IPEgressFilterPath IPIngressFilterPath InaccessiblePaths KeyringMode LockPersonality
    MemoryDenyWriteExecute MountAPIVFS MountFlags NetworkNamespacePath NoExecPaths NoNewPrivileges
    NotifyAccess PrivateDevices PrivateIPC PrivateMounts PrivateNetwork PrivateTmp PrivateUsers
    ProcSubset ProtectClock ProtectControlGroups ProtectHome ProtectHostname ProtectKernelLogs
    ProtectKernelModules ProtectKernelTunables ProtectProc ProtectSystem ReadOnlyPaths ReadWritePaths
    RemoveIPC RestrictAddressFamilies RestrictFileSystems RestrictNamespaces
    RestrictNetworkInterfaces RestrictRealtime RestrictSUIDSGID RootDirectory RootImage
    SELinuxContext SecureBits SmackProcessLabel SocketBindAllow SocketBindDeny SupplementaryGroups
    SystemCallArchitectures SystemCallErrorNumber SystemCallFilter SystemCallLog
    TemporaryFileSystem UMask
    """.spaceSeparatedWords

  static let known = Set(names)

  /// How the lines of a list add up.
  enum ListKind {
    /// Each word is an item. Without a line, everything is allowed.
    case filter
    /// Each word is an item. Without a line, the list is empty.
    case words
    /// Each line is an item.
    case lines
  }

  /// The directives that are lists.
  static let listKinds: [String: ListKind] = [
    "AmbientCapabilities": .words, "BindPaths": .words, "BindReadOnlyPaths": .words,
    "CapabilityBoundingSet": .filter, "DeviceAllow": .lines, "ExecPaths": .words, "IPAddressAllow": .words,
    "IPAddressDeny": .words, "IPEgressFilterPath": .lines, "IPIngressFilterPath": .lines,
    "InaccessiblePaths": .words, "NoExecPaths": .words, "ReadOnlyPaths": .words, "ReadWritePaths": .words,
    "RestrictAddressFamilies": .filter, "RestrictFileSystems": .filter, "RestrictNamespaces": .filter,
    "RestrictNetworkInterfaces": .filter, "SecureBits": .words, "SocketBindAllow": .lines,
    "SocketBindDeny": .lines, "SupplementaryGroups": .words, "SystemCallArchitectures": .filter,
    "SystemCallFilter": .filter, "SystemCallLog": .words, "TemporaryFileSystem": .words,
  ]

  /// The lists in which a line that begins with `~` takes items away.
  static let invertibleLists: Set<String> = [
    "AmbientCapabilities", "CapabilityBoundingSet", "RestrictAddressFamilies", "RestrictFileSystems",
    "RestrictNamespaces", "RestrictNetworkInterfaces", "SystemCallFilter",
  ]
}
