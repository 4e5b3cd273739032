internal import Hardening

/// A sandbox directive that an exception lifts as a whole.
public struct Restriction: Hashable, Sendable {
  public let directive: String
  /// The value with which the directive restricts nothing, or least.
  let openValue: String
  /// The reason that an exception records: what a program does that needs it.
  let reason: String

  private init(_ directive: String, _ openValue: String = "no", reason: String) {
    self.directive = directive
    self.openValue = openValue
    self.reason = reason
  }

  /// Returns the restriction that lifts a directive entirely, or `nil` for a list or an unknown directive.
  public static func named(_ directive: String) -> Restriction? { all.last { $0.directive == directive } }

  public static let executableMemory: Restriction = .init(
    "MemoryDenyWriteExecute", reason: "generates code at run time")
  public static let hiddenHomes: Restriction = .init(
    "ProtectHome", "read-only", reason: "reads files in a home directory")
  static let otherProcesses: Restriction = .init(
    "ProtectProc", "default", reason: "reads other processes in /proc")
  static let kernelFigures: Restriction = .init("ProcSubset", "all", reason: "reads system files in /proc")
  static let devices: Restriction = .init("PrivateDevices", reason: "opens a device in /dev")
  static let devicePolicy: Restriction = .init(
    "DevicePolicy", "auto", reason: "opens a device that the preset does not list")
  /// It is lifted with `devicePolicy`, because a list denies all other devices under every policy.
  static let deviceList: Restriction = .init("DeviceAllow", "", reason: devicePolicy.reason)
  static let readOnlySystem: Restriction = .init(
    "ProtectSystem", reason: "writes outside its own directories")

  /// All restrictions, beginning with those whose loss matters least.
  static let all: [Restriction] = [
    .init("UMask", "0022", reason: "shares its files with other users"),
    .init("RemoveIPC", reason: "keeps shared memory across restarts"),
    .init("LockPersonality", reason: "changes its execution domain"),
    .init("RestrictRealtime", reason: "uses real-time scheduling"),
    kernelFigures, otherProcesses, executableMemory,
    .init("ProtectHostname", reason: "reads or sets the host's current name"),
    .init("ProtectClock", reason: "reads or adjusts the state of the clock"),
    .init("PrivateUsers", reason: "needs the host's users and groups"),
    .init("SystemCallArchitectures", "", reason: "runs code for another architecture"),
    .init("PrivateIPC", reason: "shares memory or message queues with other services"),
    .init("PrivateNetwork", reason: "uses the host's network"),
    .init("ProtectKernelLogs", reason: "reads the kernel's log"),
    devices, hiddenHomes,
    .init("PrivateTmp", reason: "shares files in /tmp"),
    .init("PrivateMounts", reason: "shares its mounts with the host"),
    .init("RestrictNamespaces", reason: "creates namespaces"),
    .init("RestrictSUIDSGID", reason: "creates files with the setuid or setgid bit"),
    .init("ProtectControlGroups", reason: "manages control groups"),
    .init("ProtectKernelTunables", reason: "changes settings of the kernel"),
    .init("ProtectKernelModules", reason: "reads or loads kernel modules"),
    devicePolicy,
    .init("NoNewPrivileges", reason: "runs a program that gains privileges"),
    .init("ProtectHome", reason: "writes to a home directory"),
    readOnlySystem,
  ]

  /// Returns whether a value of the directive restricts a program more than `openValue` does.
  func isInForce(withValue value: String?) -> Bool {
    value != openValue && EffectiveSandbox.isOn(value)
  }
}
