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

  private static let ofModule: KeySelection = KeySelection(
    "service", "existing-unit", "description", "parameters", "ports", "health", "tasks", "posture",
    "start.timeout", "start.stop-timeout", "start.estimate")

  private static let ofPackage: KeySelection = ofModule.adding(
    "packages", "replaces", "replaces-packages", "documentation", "requires", "wants", "after", "state",
    "writes",
    "runtime-directory",
    "working-directory", "user", "credentials", "environment", "environment-file", "limits", "files",
    "validate", "start.attempts",
    "reload", "unit.Unit", "unit.Service")

  private static let withoutUnit: KeySelection = KeySelection(
    "service", "description", "parameters", "packages", "replaces", "replaces-packages", "program",
    "requires", "state", "writes",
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
    return ["program", "command"].filter { service[$0] == nil }.compactMap(ServiceSchema.document.field)
      .reduce(into: Report()) {
        $0.add(.missingKey($1, of: ServiceSchema.document, at: service.span))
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
    guard node.target.isNixOS else { return Report() }
    // NixOS is the default, so the mistake may be in the node.
    let choice: String =
      node.target.system.span == nil && node.ownConfiguration == nil
      ? "give nodes that should not run NixOS a `target`, such as {distribution: debian, version: \"13\"}; or "
      : ""
    var report: Report = Report()
    switch service.kind {
    case .generated, .files: break
    case .existing: report = refusals(ofModule, in: tree, help: "and configure the unit in its NixOS module")
    case .container(let container):
      return Report(
        Diagnostic(
          OwnSystemRules.notOnNixOS, "container does not work on NixOS", at: container.origin.span,
          help: choice
            + "use `virtualisation.oci-containers` in a module, and name its unit in `existing-unit`"))
    }
    var lacks: [(key: String, node: YAMLNode?, instead: String)] = [
      (
        "validate", tree["validate"],
        "remove it, and check the file in ExecStartPre= below `unit`, or with `system.checks` in a module"
      ),
      (
        "health.leader", tree["health"]?["leader"],
        "remove it, and name the node that should go last in the group's `leader`"
      ),
      (
        "start.attempts", tree["start"]?["attempts"],
        "remove it; `start.timeout` says how long the node waits"
      ),
      (
        "try-first", tree.sourced("try-first", Grammar.truth)?.value == true ? tree["try-first"] : nil,
        "remove it; `socket: true` on a port keeps connections waiting during a restart"
      ),
    ]
    for (_, program) in tree.named("program") {
      lacks.append(
        ("build", program["build"], "make the program a package of a flake, and name that with `nix`"))
    }
    for directory in service.directories {
      lacks.append(
        (
          "a directory in files", tree["files"]?[directory.name.value.description],
          "put it into the `source` of a program"
        ))
    }
    for (_, file) in tree.named("files") {
      lacks.append(
        (
          "keep", file["keep"],
          "let ExecStartPre= below `unit` copy the file to a state directory, or use the daemon's module"
        ))
    }
    for (_, task) in tree.named("tasks") {
      let when: YAMLNode? = task["when"]
      switch when?.scalarText.flatMap(ServiceTask.Trigger.init) {
      case .beforeRollout:
        lacks.append(
          (
            "when: before-rollout", when,
            "make it a service with `start: {type: oneshot}` that this one requires"
          ))
      case .restore:
        lacks.append(
          ("when: restore", when, "remove `when`, and start the task with `imagegen run` on a new node"))
      case .stepDown:
        lacks.append(
          ("when: step-down", when, "use `when: before-update`, with a script that asks who leads"))
      default: break
      }
      if node.ownConfiguration != nil {
        lacks.append(("schedule", task["schedule"], "define a timer in your flake"))
      }
    }
    for lack in lacks where lack.node != nil {
      report.add(
        Diagnostic(
          OwnSystemRules.notOnNixOS, "\(lack.key) does not work on NixOS", at: lack.node?.span,
          help: choice + lack.instead))
    }
    return report
  }

  private static func refusals(_ keys: KeySelection, in service: YAMLNode, help: String) -> Report {
    keys.split(service).others.reduce(into: Report()) { report, key in
      report.add(
        Diagnostic(
          ProfileRules.exclusiveKeys, "\(key.path) and existing-unit cannot be combined", at: key.span,
          related: service["existing-unit"].map { [Label("existing-unit is here", at: $0.span)] } ?? [],
          help: "remove \(key.path), \(help)"))
    }
  }
}
