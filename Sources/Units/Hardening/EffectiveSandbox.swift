public import FleetModel
public import SystemdUnits

/// What a unit's sandbox allows, once systemd has added up all of its lines.
public struct EffectiveSandbox: Sendable {
  private let settings: SecuritySettings

  public init(of unit: UnitFile) {
    settings = SecuritySettings(unit)
  }

  /// Returns whether a directive belongs to the sandbox, so that `sandbox.except` takes it.
  public static func includes(directive: String) -> Bool { SandboxDirectives.known.contains(directive) }

  /// Returns whether a directive's last value turns it on. A missing, empty or false value does not.
  public static func isOn(_ value: String?) -> Bool {
    guard let value else { return false }
    return !value.isEmpty && ValueReading.boolean(value) != false
  }

  /// Returns whether the filter is known to let a system call through, or all calls of a group.
  public func allows(systemCalls name: String) -> Bool { settings.allows(systemCalls: name) }

  /// Returns whether the service can open sockets of a family such as `AF_PACKET`.
  public func allows(addressFamily: String) -> Bool { settings.allows(addressFamily) }

  /// Returns whether the unit filters devices, and no line of `DeviceAllow=` names this one.
  public func denies(device: TargetPath) -> Bool {
    let allowed = settings.words("DeviceAllow")
    return (settings.hasDevicePolicy || !allowed.isEmpty) && device.isRestrictableDevice
      && !allowed.contains(device.description)
  }

  /// Returns whether the service has a capability on the host, and not only in a user namespace of its own.
  public func grants(capability: String) -> Bool {
    !settings.isOn("PrivateUsers") && settings.capabilities.contains(capability)
      && (settings.isRoot || settings.ambientCapabilities.contains(capability))
  }
}
