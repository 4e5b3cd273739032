internal import Diagnostics
internal import FleetModel
internal import SystemdUnits
internal import YAMLSources

/// Makes a `ServiceTemplate` from a service's document, and checks that its keys fit together.
struct ServiceDecoder {
  let tree: YAMLNode
  /// The directory to which the paths of payloads are relative.
  private let folder: ProfileFolder
  /// The findings of `decode()`.
  private(set) var report: Report = .init()

  init(_ tree: YAMLNode, folder: ProfileFolder) {
    self.tree = tree
    self.folder = folder
  }

  /// Returns the service's template and adds the findings to `report`, or returns `nil` if the service has no valid name.
  mutating func decode() -> ServiceTemplate? {
    guard let name = tree[ServiceKeys.service] else { return nil }
    let service = decodeService(named: name)
    let parameters = decodeParameters()
    let shapeReport = ServiceShape.report(on: tree)
    report.merge(shapeReport.hasErrors ? shapeReport : ServiceCheck.report(on: tree))
    report.merge(parameters.report)
    return ServiceTemplate(
      fixed: service, tree: tree, parameters: parameters.value ?? [:],
      credentials: tree.namedEntries(in: ServiceKeys.credentials), folder: folder)
  }

  /// Returns the service with the settings that are the same on every node.
  private func decodeService(named name: Sourced<Name>) -> Service {
    let nameText = name.value.description
    var service = Service(
      name: name, unitName: tree[ServiceKeys.unitName] ?? Sourced(nameText, name.origin),
      description: tree[ServiceKeys.description] ?? Sourced(nameText, .standard("service.description")),
      start: decodeStartPolicy(),
      identity: tree[ServiceKeys.user].map(Identity.account) ?? .dynamic(.standard("service.user")),
      sandbox: decodeSandbox())
    service.documentation = tree[ServiceKeys.documentation]
    service.kind =
      tree[ServiceKeys.existingUnit].map(Service.Kind.existing)
      ?? (ServiceShape.isFilesOnly(tree) ? .files : .generated)
    service.packages = tree[ServiceKeys.packages]
    service.replacedPackages = tree[ServiceKeys.replacesPackages]
    service.replacedUnits = tree[ServiceKeys.replaces]
    service.programs = decodePrograms(of: name.value)
    service.runtimeDirectory = tree[ServiceKeys.runtimeDirectory]
    service.workingDirectory = tree[ServiceKeys.workingDirectory]
    service.writablePaths = tree[ServiceKeys.writes]
    service.limits = decodeLimits()
    service.state = decodeStateDirectories(of: name.value)
    service.declaresData = tree[ServiceKeys.hasData]?.value
    service.isSafeToCopy = tree[ServiceKeys.safeToCopy].value
    service.disposablePaths = tree[ServiceKeys.mayLose]
    service.dependencies = decodeDependencies()
    service.rawDirectives = decodeRawDirectives()
    service.instances = tree[ServiceKeys.instances]
    service.escapedInstances = service.instances.map { UnitEscaping.escape($0.value) }
    applyContainerSettings(to: &service)
    return service
  }
}
