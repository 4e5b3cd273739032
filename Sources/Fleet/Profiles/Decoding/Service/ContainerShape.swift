internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Checks which keys fit a service with `container`, and which need it.
enum ContainerShape {
  /// The keys that work beside `container`.
  private static let allowedKeys: KeySelection = .init(keys: [
    ServiceKeys.service, ServiceKeys.container, ServiceKeys.description, ServiceKeys.documentation,
    ServiceKeys.unitName, ServiceKeys.parameters, ServiceKeys.packages, ServiceKeys.repositories,
    ServiceKeys.replaces,
    ServiceKeys.replacesPackages, ServiceKeys.command, ServiceKeys.requires, ServiceKeys.wants,
    ServiceKeys.after, ServiceKeys.state, ServiceKeys.writes, ServiceKeys.hasData, ServiceKeys.safeToCopy,
    ServiceKeys.mayLose,
    ServiceKeys.workingDirectory, ServiceKeys.credentials, ServiceKeys.environment, ServiceKeys.limits,
    ServiceKeys.validate, ServiceKeys.health, ServiceKeys.join, ServiceKeys.setup, ServiceKeys.tasks,
    ServiceKeys.posture, ServiceKeys.unit,
  ])
  .adding(
    [
      StartKeys.type, StartKeys.notifies, StartKeys.estimate, StartKeys.timeout, StartKeys.stopTimeout,
      StartKeys.restart, StartKeys.restartDelay, StartKeys.attempts,
    ], in: ServiceKeys.start
  )
  .adding([PortKeys.tcp, PortKeys.udp, PortKeys.network, PortKeys.from], inEachOf: ServiceKeys.ports)
  .adding(
    [
      FileKeys.path, FileKeys.mode, FileKeys.toml, FileKeys.json, FileKeys.yaml, FileKeys.env, FileKeys.text,
      FileKeys.source, FileKeys.build, FileKeys.exclude, FileKeys.publicFiles, FileKeys.fill,
    ], inEachOf: ServiceKeys.files)

  /// The help for keys that do not work beside `container`, by the last component of their path.
  private static let helpByKeyName: [String: String] = [
    ServiceKeys.user.name: "move it into `container`, where it names a user of the image",
    ServiceKeys.sandbox.name:
      "remove it: Podman confines the container, and `container.capabilities` gives it more rights",
    ServiceKeys.reload.name: "remove it: a container sees changed files only after a restart",
    ServiceKeys.environmentFile.name: "move its entries to `environment`",
    ServiceKeys.runtimeDirectory.name:
      "remove it: the container has a /run of its own; share a directory with `writes`",
    ServiceKeys.tryFirst.name:
      "remove it: `validate` can try the image in a container of its own before the switch",
    PortKeys.socket.name: "remove it: the container opens its port itself",
    ServiceKeys.instances.name: "write a service for each instance",
    FileKeys.owner.name: "remove it: every user in the container can read the file",
    FileKeys.keep.name: "remove it, and let the container copy the file to its `state`",
  ]

  /// Returns the errors for keys that do not work beside `container`, or that need it where the service has none.
  static func report(on service: YAMLNode) -> Report {
    guard let container = service[ServiceKeys.container] else { return reportMountPoints(in: service) }
    var report = Report()
    for key in allowedKeys.split(service).others {
      let keyName = String(key.path.split(separator: ".").last ?? "")
      let help = helpByKeyName[keyName] ?? "remove \(key.path)"
      report.add(makeConflictError(for: key.path, at: key.span, with: container, help: help))
    }
    let type = service.section(ServiceKeys.start)[StartKeys.type]
    if type.value == .forking {
      report.add(
        makeConflictError(
          for: "type: forking", at: type.span, with: container,
          help: "remove it, and keep the program in the foreground"))
    }
    return report
  }

  /// Returns an error for each state directory that has `at`, in a service without a container.
  private static func reportMountPoints(in service: YAMLNode) -> Report {
    var report = Report()
    for (_, directory) in service.namedEntries(in: ServiceKeys.state) {
      guard let mountPoint = directory[StateKeys.at] else { continue }
      report.add(
        Diagnostic(
          ProfileRules.contradiction, "at only works with container", at: mountPoint.span,
          help: "remove it: a program finds the directory at {state: NAME}"))
    }
    return report
  }

  /// Returns the error for a setting that cannot be combined with `container`.
  private static func makeConflictError(
    for setting: String, at span: Span?, with container: YAMLNode, help: String
  ) -> Diagnostic {
    Diagnostic(
      ProfileRules.exclusiveKeys, "\(setting) and container cannot be combined", at: span,
      related: [Label("container is here", at: container.span)], help: help)
  }
}
