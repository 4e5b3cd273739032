internal import Diagnostics
internal import FleetModel
internal import Hardening
internal import NodeUnits
internal import SystemdUnits

/// A directive of a generated unit, and the key of the profile that it comes from.
struct GeneratedSetting {
  let directive: UnitFile.Directive
  let section: String
  let unit: UnitFile
  let node: Node
  /// The service that the unit belongs to, or `nil` for a unit of the node itself.
  let service: Service?
  /// The key for which the whole unit is generated, such as `tasks.backup`, or `nil` for the service's own unit.
  let unitKey: String?

  /// The keys of a service that each become one directive.
  static let keysByDirective: [String: String] = [
    "Description": "description", "Documentation": "documentation", "Requires": "requires", "Wants": "wants",
    "After": "after", "Type": "start.type", "RemainAfterExit": "start.type", "ExecStart": "command",
    "ExecReload": "reload", "WorkingDirectory": "working-directory", "Environment": "environment",
    "EnvironmentFile": "environment-file", "User": "user", "Group": "user", "DynamicUser": "user",
    "StateDirectory": "state", "RuntimeDirectory": "runtime-directory", "ReadWritePaths": "writes",
    "LoadCredential": "credentials", "PIDFile": "start.pid-file", "Restart": "start.restart",
    "RestartSec": "start.restart-delay", "TimeoutStartSec": "start.timeout",
    "TimeoutStopSec": "start.stop-timeout", "DefaultInstance": "instances",
  ]

  static let dependencyDirectives: Set<String> = ["Requires", "Wants", "After"]

  init(_ directive: UnitFile.Directive, in section: String, of unit: UnitFile, on node: Node) {
    self.directive = directive
    self.section = section
    self.unit = unit
    self.node = node
    if let owner = node.services.first(where: { [$0.unitFileName, $0.dropInName].contains(unit.name) }) {
      service = owner
      unitKey = nil
    } else {
      service = node.services.first { Self.key(ofUnit: unit.name, in: $0) != nil }
      unitKey =
        service.flatMap { Self.key(ofUnit: unit.name, in: $0) } ?? Self.key(ofNodeUnit: unit.name)
    }
  }

  /// Whether a line of a profile has set the directive, and no default.
  var isWritten: Bool { directive.origin.span != nil }

  /// Whether the profile has the directive under `unit`, in systemd's own syntax.
  var isVerbatim: Bool {
    unitKey == nil
      && service?.rawDirectives.contains { $0.key == directive.key && $0.value.origin == directive.origin }
        == true
  }

  /// The line of the profile to change. For a default, that is the preset or else the name of the service.
  var span: Span? {
    directive.origin.span ?? (isFromPreset ? service?.sandbox.preset.span : nil) ?? service?.name.span
      ?? node.name.span
  }

  /// The key to change, such as `start.type`.
  var key: String {
    guard let service else { return unitKey ?? "services" }
    if let unitKey { return keyInOtherUnit(unitKey, of: service) }
    if isVerbatim { return "unit.\(section).\(directive.key)" }
    if isFromPreset { return "sandbox" }
    if !isWritten, Self.dependencyDirectives.contains(directive.key) { return "unit" }
    return writtenKey(in: service) ?? Self.keysByDirective[directive.key]
      ?? "unit.\(section).\(directive.key)"
  }

  /// Whose profile has the key: `service web`.
  var owner: String { service.map { "service \($0.name.value)" } ?? "the node" }

  private var isFromPreset: Bool {
    unitKey == nil && !isWritten && EffectiveSandbox.includes(directive: directive.key)
  }

  /// Returns the key whose line has produced the directive, where the directive's name does not tell.
  private func writtenKey(in service: Service) -> String? {
    if service.container != nil, directive.key.hasPrefix("Exec") { return "container" }
    guard isWritten else { return nil }
    let origin = directive.origin
    // The items of a value have its origin, and so have the lines that a capability brings with it.
    if let exception = service.sandbox.exceptions.first(where: { $0.values.contains { $0.origin == origin } })
    {
      return "sandbox.except.\(exception.key)"
    }
    if let dependency = service.dependencies.first(where: { $0.service.origin == origin }) {
      return dependency.strength.rawValue
    }
    if directive.key.hasPrefix("Limit") {
      return "limits." + directive.key.dropFirst("Limit".count).lowercased()
    }
    let origins: KeyValuePairs<String, [Origin?]> = [
      "writes": service.writablePaths.map(\.origin), "state": service.state.map(\.path.origin),
      "ports": service.ports.flatMap { [$0.number.origin, $0.socket?.address.origin] },
      "files": service.files.map(\.path.origin), "join": [service.join?.path.origin],
      "environment": [service.secretEnvironment?.path.origin], "sandbox": [service.sandbox.preset.origin],
    ]
    return origins.first { $0.value.contains(origin) }?.key
  }

  /// Returns the key for a directive of a task, a socket or a step. A task also gets settings of its service.
  private func keyInOtherUnit(_ unitKey: String, of service: Service) -> String {
    guard unitKey.hasPrefix("tasks.") else { return unitKey }
    switch directive.key {
    case "ExecStart": return unitKey + ".script"
    case "OnCalendar": return unitKey + ".schedule"
    case "TimeoutStartSec": return unitKey + ".timeout"
    case "Environment":
      let isOfService = service.plainVariables.contains { $0.value.origin == directive.origin }
      return isOfService ? "environment" : unitKey + ".environment"
    case "User", "WorkingDirectory", "StateDirectory", "LoadCredential":
      return Self.keysByDirective[directive.key] ?? unitKey
    default: return unitKey
    }
  }

  private static func key(ofUnit name: String, in service: Service) -> String? {
    if name == service.joinUnit { return "join" }
    if name == service.setupUnit { return "setup" }
    if let port = service.ports.first(where: { $0.socket?.unit == name }) {
      return "ports.\(port.name.value)"
    }
    let task = service.tasks.first { task in
      [".service", ".timer"].contains { name == service.unitName(of: task) + $0 }
    }
    return task.map { "tasks.\($0.name)" }
  }

  private static func key(ofNodeUnit name: String) -> String {
    let keys: KeyValuePairs<String, String> = [
      "firewall": "firewall", "password": "access", "cluster": "first-boot",
    ]
    return keys.first { name.contains($0.key) }?.value ?? "services"
  }
}
