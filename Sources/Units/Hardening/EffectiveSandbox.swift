public import SystemdUnits

/// What a unit's sandbox allows, once systemd has added up all of its lines.
public struct EffectiveSandbox: Sendable {
  private let settings: SecuritySettings

  public init(of unit: UnitFile) {
    settings = SecuritySettings(unit)
  }

  /// Returns whether a directive belongs to the sandbox, so that `sandbox.except` takes it.
  public static func includes(directive: String) -> Bool { SandboxDirectives.known.contains(directive) }

  /// Returns the system calls of a group such as `@chown`. A call stands for itself, and an unknown group for none.
  private static func systemCalls(in name: String) -> [String] {
    guard name.hasPrefix("@") else { return [name] }
    let members = SystemCallSet.listed[name]?.split(whereSeparator: \.isWhitespace) ?? []
    return members.flatMap { systemCalls(in: String($0)) }
  }

  /// Returns whether the filter lets a system call through, or all calls of a group.
  public func allows(systemCalls name: String) -> Bool {
    Self.systemCalls(in: name).allSatisfy { settings.badness(ofCalls: $0) > 0 }
  }

  /// Returns whether the service can open sockets of a family such as `AF_PACKET`.
  public func allows(addressFamily: String) -> Bool { settings.allows(addressFamily) }

  /// Returns whether the service has a capability on the host, and not only in a user namespace of its own.
  public func grants(capability: String) -> Bool {
    !settings.isOn("PrivateUsers") && settings.capabilities.contains(capability)
      && (settings.isRoot || settings.ambientCapabilities.contains(capability))
  }
}
