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

  /// The directives of a sandbox, in order of name: the preset's, what privileged ports need, and the
  /// exceptions in place of either.
  ///
  /// An unknown preset is reported and read as `network-daemon`.
  public static func directives(
    for sandbox: Sandbox, identity: Identity, ports: [Port], compatibility: Compatibility = .current
  ) -> Checked<[UnitFile.Directive]> {
    var report = Report()
    var preset = resolve(sandbox.preset, &report)
    if preset.name == Preset.containerHost.name, !runsContainers(sandbox, under: compatibility) {
      preset = .restrictedContainerHost
      report.add(
        Diagnostic(
          HardeningRules.restrictedContainers,
          "in this fleet, `container-host` restricts the service's containers, and a restart ends them",
          at: sandbox.preset.span,
          help:
            "set `imagegen: \(ToolVersion.number)` under `fleet` in fleet.yaml; `imagegen explain fleet.imagegen` lists what else that changes"
        ))
    }
    checkAccount(identity, preset, sandbox.preset, &report)
    var directives = preset.directives
    let privileged = ports.first { $0.number.value.isPrivileged && $0.socket == nil }?.number
    guard privileged != nil || !sandbox.exceptions.isEmpty else { return Checked(directives, report) }
    if let privileged { grantPort(privileged, to: identity, &directives) }
    for exception in sandbox.exceptions {
      apply(exception, &directives, &report)
    }
    if let privileged, !sandbox.exceptions.isEmpty {
      checkPort(privileged, identity, sandbox, directives, &report)
    }
    return Checked(sorted(directives), report)
  }

  /// Returns whether a service with this sandbox starts containers that have to outlive its restarts.
  public static func runsContainers(_ sandbox: Sandbox, under compatibility: Compatibility) -> Bool {
    sandbox.preset.value == Preset.containerHost.name && compatibility.includes(.unrestrictedContainerHost)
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

  /// Binding a port below 1024 takes CAP_NET_BIND_SERVICE in the user namespace that owns the
  /// network: the initial one, so `PrivateUsers=` has to go (capabilities(7), user_namespaces(7)).
  private static func grantPort(
    _ port: Sourced<PortNumber>, to identity: Identity, _ directives: inout [UnitFile.Directive]
  ) {
    let capability = "CAP_NET_BIND_SERVICE"
    if directives.contains(where: { $0.key == "CapabilityBoundingSet" && !$0.value.hasPrefix("~") }) {
      directives.append(UnitFile.Directive("CapabilityBoundingSet", capability, port.origin))
    }
    if !identity.isRoot {
      directives.append(UnitFile.Directive("AmbientCapabilities", capability, port.origin))
    }
    for index in directives.indices where directives[index].key == "PrivateUsers" {
      directives[index] = UnitFile.Directive("PrivateUsers", "no", port.origin)
    }
  }

  private static func apply(
    _ exception: Sandbox.Exception, _ directives: inout [UnitFile.Directive], _ report: inout Report
  ) {
    let name = exception.directive.value
    guard SandboxDirectives.known.contains(name) else {
      let near = Suggestion.nearest(to: name, in: SandboxDirectives.names)
      report.add(
        Diagnostic(
          HardeningRules.unknownDirective, "`\(name)` is not a sandbox directive",
          at: exception.directive.span,
          help: near.map { "did you mean `\($0)`?" }
            ?? "put other directives under `unit`"))
      return
    }
    if exception.reason.value.utf8.allSatisfy({ $0 <= 0x20 }) {
      report.add(
        Diagnostic(
          HardeningRules.missingReason, "the exception for `\(name)` has no reason",
          at: exception.reason.span ?? exception.directive.span, help: "state why the service needs it"))
    }
    for value in exception.values where value.value.utf8.contains(where: { $0 < 0x20 || $0 == 0x7f }) {
      report.add(
        Diagnostic(
          HardeningRules.badValue, "a value of `\(name)` contains a control character",
          at: value.span ?? exception.directive.span, help: "use a list for several values"))
      return
    }
    if directives.filter({ $0.key == name }).map(\.value) == exception.values.map(\.value) {
      report.add(
        Diagnostic(
          HardeningRules.emptyException, "`\(name)` has the same value in the preset",
          at: exception.directive.span, help: "remove the exception"))
    }
    directives.removeAll { $0.key == name }
    directives += exception.values.map { UnitFile.Directive(name, $0.value, $0.origin) }
  }

  private static func checkPort(
    _ port: Sourced<PortNumber>, _ identity: Identity, _ sandbox: Sandbox,
    _ directives: [UnitFile.Directive], _ report: inout Report
  ) {
    let key = identity.isRoot ? "CapabilityBoundingSet" : "AmbientCapabilities"
    guard let exception = sandbox.exceptions.first(where: { $0.directive.value == key }),
      !(identity.isRoot && exception.values.isEmpty),
      !exception.values.contains(where: {
        $0.value.contains("CAP_NET_BIND_SERVICE") != $0.value.hasPrefix("~")
      })
    else { return }
    report.add(
      Diagnostic(
        HardeningRules.privilegedPort, "the exception for `\(key)` removes CAP_NET_BIND_SERVICE",
        at: exception.directive.span,
        related: port.span.map { [Label("this port needs it", at: $0)] } ?? [],
        help: "add CAP_NET_BIND_SERVICE, or use port 1024 or higher"))
  }

  /// By name; lines of one directive stay as they are, as later ones change what earlier ones said.
  private static func sorted(_ directives: [UnitFile.Directive]) -> [UnitFile.Directive] {
    directives.sorted { $0.key < $1.key }
  }
}

extension Identity {
  /// Whether it is the superuser's.
  public var isRoot: Bool {
    if case .account(let name) = self { name.value == .root } else { false }
  }
}
