public import Diagnostics
public import FleetModel
public import SystemdUnits

/// What a sandbox in a profile means in directives. The only place that knows their values: native
/// units and NixOS modules are both made of what this returns.
public enum Hardening {
  /// All presets, in the order of documentation.
  public static let presets: [Preset] = [
    .networkDaemon, .application, .storageDaemon, .networkController, .virtualMachineManager, .containerHost,
    .firstBootStep, .none,
  ]

  /// The preset of a service whose profile names none.
  public static let defaultPreset = Preset.networkDaemon

  /// The preset of the units of the first boot.
  public static let firstBootPreset = Preset.firstBootStep

  /// The preset of that name.
  public static func preset(named name: String) -> Preset? { presets.first { $0.name == name } }

  /// The directives of a sandbox, in order of name: the preset's, what privileged ports need, and what
  /// the exceptions make of both.
  ///
  /// An unknown preset is reported and read as `network-daemon`.
  public static func directives(
    for sandbox: Sandbox, identity: Identity, ports: [Port]
  ) -> Checked<[UnitFile.Directive]> {
    var report = Report()
    let preset = resolve(sandbox.preset, &report)
    checkAccount(identity, preset, sandbox.preset, &report)
    let port = ports.first { $0.number.value.isPrivileged && $0.socket == nil }?.number
    guard port != nil || !sandbox.exceptions.isEmpty || identity.isRoot else {
      return Checked(preset.directives, report)
    }
    var lines = SandboxLines(preset.directives, isRoot: identity.isRoot)
    if let port { lines.grant(.bindService, origin: port.origin) }
    let exceptions = ExceptionSyntax.validExceptions(in: sandbox, reportingTo: &report)
    var application = ExceptionApplication(to: lines, preset: preset)
    application.apply(exceptions)
    report.merge(application.report)
    if let port { checkPort(port, in: application.lines, exceptions: exceptions, &report) }
    return Checked(application.lines.sortedDirectives, report)
  }

  /// The directives of a preset alone.
  public static func directives(of preset: Preset) -> [UnitFile.Directive] { preset.directives }

  private static func resolve(_ name: Sourced<String>, _ report: inout Report) -> Preset {
    if let preset = preset(named: name.value) { return preset }
    let names = presets.map(\.name)
    let help =
      Suggestion.nearest(to: name.value, in: names).map { "did you mean `\($0)`?" }
      ?? "use one of " + names.map { "`\($0)`" }.joined(separator: ", ")
    report.add(
      Diagnostic(
        HardeningRules.unknownPreset, "unknown sandbox preset `\(name.value)`", at: name.span,
        help: help))
    return defaultPreset
  }

  private static func checkAccount(
    _ identity: Identity, _ preset: Preset, _ name: Sourced<String>, _ report: inout Report
  ) {
    guard preset.needsRoot, !identity.isRoot else { return }
    report.add(
      Diagnostic(
        HardeningRules.needsRoot, "preset `\(preset.name)` only works for services that run as root",
        at: name.span, help: "set `user: root`, or choose another preset"))
  }

  private static func checkPort(
    _ port: Sourced<PortNumber>, in lines: SandboxLines, exceptions: [Sandbox.Exception],
    _ report: inout Report
  ) {
    guard !exceptions.isEmpty else { return }
    let settings = lines.settings
    let capability = Capability.bindService.name
    let isBounded = settings.capabilities.contains(capability)
    guard !isBounded || !(lines.isRoot || settings.ambientCapabilities.contains(capability)) else { return }
    let keys = isBounded ? ["AmbientCapabilities"] : ["CapabilityBoundingSet", "AmbientCapabilities"]
    guard let exception = keys.lazy.compactMap({ key in exceptions.last { $0.directive.value == key } }).first
    else { return }
    report.add(
      Diagnostic(
        HardeningRules.privilegedPort,
        "the exception for `\(exception.directive.value)` removes \(capability)",
        at: exception.directive.span,
        related: port.span.map { [Label("this port needs it", at: $0)] } ?? [],
        help: exception.operation == .remove
          ? "take \(capability) out of the exception, or use port 1024 or higher"
          : "add \(capability), or use port 1024 or higher"))
  }
}

extension Identity {
  /// Whether it is the superuser's.
  public var isRoot: Bool {
    if case .account(let name) = self { name.value == .root } else { false }
  }
}
