internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// `existing-unit`.
enum ExistingUnit {
  static let grammar = ScalarType(
    "a unit such as etcd.service or wg-quick@wg0.service", pattern: "^[A-Za-z0-9_][A-Za-z0-9:_.@-]*$"
  ) { name($0) != nil }

  private static let keys = KeySelection(
    "service", "existing-unit", "description", "parameters", "ports", "health", "tasks", "posture",
    "start.timeout", "start.stop-timeout", "start.estimate")

  /// With its suffix, which is `.service` where none is written, as for systemctl. A template never runs itself.
  static func name(_ text: String) -> String? {
    let name = Grammar.hasUnitSuffix(text) ? text : text + ".service"
    guard Grammar.unitName.accepts(text), let first = text.first, !"-.:@".contains(first),
      !name.contains("@.")
    else { return nil }
    return name
  }

  /// Refuses the keys that describe a unit: a sandbox or a secret that is not applied must not pass.
  static func report(on service: YAMLNode) -> Report {
    guard let unit = service["existing-unit"] else { return Report() }
    return keys.split(service).others.reduce(into: Report()) { report, key in
      report.add(
        Diagnostic(
          ProfileRules.exclusiveKeys, "\(key.path) and existing-unit cannot be combined", at: key.span,
          related: [Label("existing-unit is here", at: unit.span)],
          help: "remove \(key.path), and configure the unit in its NixOS module"))
    }
  }

  /// Says if a node cannot have the service with the kind of unit that it has.
  static func report(on service: Service, of node: Node) -> Report {
    let name = node.name.value.description
    if let unit = service.existingUnit, !node.target.isNixOS {
      return Report(
        Diagnostic(
          OwnSystemRules.existingUnitWithoutNixOS, "existing-unit only works on nodes that run NixOS",
          at: unit.span,
          related: node.target.system.span.map { [Label("the node's system", at: $0)] } ?? [],
          help: "describe the service with `program` and `command`", node: name))
    }
    guard service.existingUnit == nil, node.ownConfiguration != nil else { return Report() }
    return Report(
      Diagnostic(
        OwnSystemRules.generatedService, "\(service.name.value) needs existing-unit in a fleet with `flake`",
        at: service.name.span,
        help:
          "define the unit in your flake, and write `existing-unit: \(service.unit)` in place of program and command",
        node: name))
  }
}
