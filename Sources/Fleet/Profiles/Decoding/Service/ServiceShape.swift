internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Checks which keys fit a service with a generated unit, with an existing unit, or with none.
///
/// A key that cannot take effect is an error, so that a sandbox or a secret is never silently ignored.
enum ServiceShape {
  /// The keys that work beside the `existing-unit` of a NixOS module.
  static let ofModule: KeySelection = .init(keys: [
    ServiceKeys.service, ServiceKeys.existingUnit, ServiceKeys.isWrapper, ServiceKeys.description,
    ServiceKeys.parameters,
    ServiceKeys.ports, ServiceKeys.health, ServiceKeys.tasks, ServiceKeys.posture, ServiceKeys.user,
    ServiceKeys.credentials, ServiceKeys.hasData, ServiceKeys.safeToCopy, ServiceKeys.mayLose,
    ServiceKeys.state, ServiceKeys.writes,
  ])
  .adding([StartKeys.timeout, StartKeys.stopTimeout, StartKeys.estimate], in: ServiceKeys.start)

  /// The keys that work beside the `existing-unit` of a package.
  static let ofPackage: KeySelection = ofModule.adding([
    ServiceKeys.packages, ServiceKeys.repositories, ServiceKeys.replaces, ServiceKeys.replacesPackages,
    ServiceKeys.documentation,
    ServiceKeys.requires, ServiceKeys.wants, ServiceKeys.after, ServiceKeys.runtimeDirectory,
    ServiceKeys.workingDirectory, ServiceKeys.environment, ServiceKeys.environmentFile, ServiceKeys.limits,
    ServiceKeys.files, ServiceKeys.validate, ServiceKeys.reload,
  ])
  .adding([StartKeys.attempts], in: ServiceKeys.start)
  .adding([UnitKeys.unit, UnitKeys.service], in: ServiceKeys.unit)

  /// The keys that work in a service that has no unit.
  private static let withoutUnit: KeySelection = .init(keys: [
    ServiceKeys.service, ServiceKeys.description, ServiceKeys.parameters, ServiceKeys.packages,
    ServiceKeys.repositories, ServiceKeys.replaces, ServiceKeys.replacesPackages, ServiceKeys.program,
    ServiceKeys.requires,
    ServiceKeys.state, ServiceKeys.writes, ServiceKeys.hasData, ServiceKeys.mayLose,
    ServiceKeys.workingDirectory,
    ServiceKeys.user, ServiceKeys.credentials, ServiceKeys.environment, ServiceKeys.files,
    ServiceKeys.validate, ServiceKeys.tasks, ServiceKeys.posture,
  ])

  /// Returns whether a service has no unit, because it has no command, existing unit or container.
  static func isFilesOnly(_ service: YAMLNode) -> Bool {
    !service.contains(ServiceKeys.command) && !service.contains(ServiceKeys.existingUnit)
      && !service.contains(ServiceKeys.container)
  }

  /// Returns the errors for keys that are missing or do not fit the kind of service, on whichever node it runs.
  static func report(on service: YAMLNode) -> Report {
    let containerReport = ContainerShape.report(on: service)
    if service.contains(ServiceKeys.container) || containerReport.hasErrors { return containerReport }
    guard service.contains(ServiceKeys.existingUnit) else { return reportMissingCommand(in: service) }
    return reportKeys(
      outside: ofPackage, in: service,
      helpSuffix: "and set what the unit needs below `unit`, or in its NixOS module")
  }

  /// Returns the findings about settings of a service that the node's operating system cannot apply.
  static func report(on template: ServiceTemplate, of node: Node) -> Report {
    let service = template.fixed
    if service.existingUnit == nil, node.ownConfiguration != nil {
      return Report(
        Diagnostic(
          OwnSystemRules.generatedService,
          "\(service.name.value) needs existing-unit in a fleet with `flake`",
          at: service.name.span,
          help:
            "define the unit in your flake, and write `existing-unit: \(service.unit)` in place of program and command",
          node: node.name.value.description))
    }
    guard node.target.isNixOS else {
      var report = ProcessSettingCheck.report(on: template)
      report.merge(WrapperUnitCheck.report(on: template, of: node))
      return report
    }
    // NixOS is the default, so the mistake may be in the node.
    let targetAdvice =
      node.target.system.span == nil && node.ownConfiguration == nil
      ? "give nodes that should not run NixOS a `target`, such as {distribution: debian, version: \"13\"}; or "
      : ""
    var report = Report()
    if service.existingUnit != nil {
      report = reportKeys(
        outside: ofModule, in: template.tree, helpPrefix: targetAdvice,
        helpSuffix: "and configure the unit in its NixOS module")
    }
    let differences = service.container == nil ? NixOSDifference.checked : [.container]
    let use = NixOSDifference.Use(value: template.tree, name: "", service: service, node: node)
    for difference in differences { difference.check(use, choice: targetAdvice, &report) }
    return report
  }

  /// Returns the warnings about health checks that a rollout on NixOS cannot run.
  ///
  /// - Parameter node: A node with all its services, as the wait of any of them puts the checks on the node.
  static func reportProbes(in templates: [ServiceTemplate], of node: Node) -> Report {
    var report = Report()
    guard node.target.isNixOS, !(node.hasFirstBootPlan && node.outputs.contains(.files)) else {
      return report
    }
    for template in templates {
      let use = NixOSDifference.Use(value: template.tree, name: "", service: template.fixed, node: node)
      for difference in NixOSDifference.probes { difference.check(use, choice: "", &report) }
    }
    return report
  }

  /// Returns the errors for a missing `program` or `command` in a service whose other keys need a unit.
  private static func reportMissingCommand(in service: YAMLNode) -> Report {
    let hasUnusedProgram =
      service.contains(ServiceKeys.program) && !ServiceKeys.programRunners.contains { service.contains($0) }
    let needsUnit = !withoutUnit.split(service).others.isEmpty || hasUnusedProgram
    var report = Report()
    // If the service has none of the alternatives, `Completeness` reports these keys.
    guard needsUnit, ServiceKeys.commandAlternatives.contains(where: { service.contains($0) }) else {
      return report
    }
    for key in [ServiceKeys.program, ServiceKeys.command] where !service.contains(key) {
      report.add(.missingKey(key, of: ServiceKeys.document, at: service.span))
    }
    return report
  }

  /// Returns an error for each key that is not among those that work beside `existing-unit`.
  private static func reportKeys(
    outside allowedKeys: KeySelection, in service: YAMLNode, helpPrefix: String = "", helpSuffix: String
  ) -> Report {
    let existingUnit = service[written: ServiceKeys.existingUnit]
    return allowedKeys.split(service).others.reduce(into: Report()) { report, key in
      report.add(
        Diagnostic(
          ProfileRules.exclusiveKeys, "\(key.path) and existing-unit cannot be combined", at: key.span,
          related: existingUnit.map { [Label("existing-unit is here", at: $0.span)] } ?? [],
          help: "\(helpPrefix)remove \(key.path), \(helpSuffix)"))
    }
  }
}
