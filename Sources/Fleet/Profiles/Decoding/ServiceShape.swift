internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Which keys fit a service with a unit of imagegen's, with an existing one, or with none. A sandbox or a secret that is not
/// applied must not pass.
enum ServiceShape {
  /// Keys with which a service needs no `program` and `command`.
  static let alternatives: [String] = [
    "existing-unit", "container", "files", "packages", "replaces", "tasks",
  ]

  /// Keys that can run a `program`.
  static let programRunners: [String] = ["command", "tasks"]

  static let ofModule: KeySelection = KeySelection(
    "service", "existing-unit", "description", "parameters", "ports", "health", "tasks", "posture",
    "start.timeout", "start.stop-timeout", "start.estimate", "user", "credentials", "has-data", "state",
    "writes")

  static let ofPackage: KeySelection = ofModule.adding(
    "packages", "replaces", "replaces-packages", "documentation", "requires", "wants", "after",
    "runtime-directory",
    "working-directory", "environment", "environment-file", "limits", "files",
    "validate", "start.attempts",
    "reload", "unit.Unit", "unit.Service")

  private static let withoutUnit: KeySelection = KeySelection(
    "service", "description", "parameters", "packages", "replaces", "replaces-packages", "program",
    "requires", "state", "writes", "has-data",
    "working-directory", "user", "credentials", "environment", "files", "validate", "tasks", "posture")

  static func isFilesOnly(_ service: YAMLNode) -> Bool {
    service["command"] == nil && service["existing-unit"] == nil && service["container"] == nil
  }

  /// What is wrong on every node.
  static func report(on service: YAMLNode) -> Report {
    let contained: Report = ContainerShape.report(on: service)
    guard service["container"] == nil, !contained.hasErrors else { return contained }
    if service["existing-unit"] != nil {
      return refusals(
        ofPackage, in: service, help: "and set what the unit needs below `unit`, or in its NixOS module")
    }
    let isUnused: Bool = service["program"] != nil && programRunners.allSatisfy { service[$0] == nil }
    let isDaemon: Bool = !withoutUnit.split(service).others.isEmpty || isUnused
    guard isDaemon, alternatives.contains(where: { service[$0] != nil }) else { return Report() }
    return ["program", "command"].filter { service[$0] == nil }.compactMap(ServiceKeys.document.field)
      .reduce(into: Report()) {
        $0.add(.missingKey($1, of: ServiceKeys.document, at: service.span))
      }
  }

  /// What a node's system cannot do for a service.
  static func report(on template: ServiceTemplate, of node: Node) -> Report {
    let (tree, service, name): (YAMLNode, Service, String) = (
      template.tree, template.fixed, "\(node.name.value)"
    )
    if service.existingUnit == nil, node.ownConfiguration != nil {
      return Report(
        Diagnostic(
          OwnSystemRules.generatedService,
          "\(service.name.value) needs existing-unit in a fleet with `flake`",
          at: service.name.span,
          help:
            "define the unit in your flake, and write `existing-unit: \(service.unit)` in place of program and command",
          node: name))
    }
    guard node.target.isNixOS else {
      return ProcessSettingCheck.report(on: template, compatibility: node.compatibility)
    }
    // NixOS is the default, so the mistake may be in the node.
    let choice: String =
      node.target.system.span == nil && node.ownConfiguration == nil
      ? "give nodes that should not run NixOS a `target`, such as {distribution: debian, version: \"13\"}; or "
      : ""
    var report: Report =
      service.existingUnit == nil
      ? Report()
      : refusals(ofModule, in: tree, choice: choice, help: "and configure the unit in its NixOS module")
    let differences: [NixOSDifference] = service.container == nil ? NixOSDifference.checked : [.container]
    let whole: NixOSDifference.Use = NixOSDifference.Use(value: tree, name: "", service: service, node: node)
    for difference in differences { difference.check(whole, choice: choice, &report) }
    return report
  }

  private static func refusals(_ keys: KeySelection, in service: YAMLNode, choice: String = "", help: String)
    -> Report
  {
    keys.split(service).others.reduce(into: Report()) { report, key in
      report.add(
        Diagnostic(
          ProfileRules.exclusiveKeys, "\(key.path) and existing-unit cannot be combined", at: key.span,
          related: service["existing-unit"].map { [Label("existing-unit is here", at: $0.span)] } ?? [],
          help: choice + "remove \(key.path), \(help)"))
    }
  }
}
