internal import Diagnostics
internal import FleetModel
internal import SystemdUnits
internal import YAMLSources

/// A service as declared: what is the same on every node is decoded, what refers to the node is kept
/// as a tree. Made once for all nodes that override nothing.
struct ServiceTemplate: Sendable {
  /// Everything that is the same on every node.
  @Indirect var fixed: Service
  /// The whole document, for what is evaluated per node.
  let tree: YAMLNode
  /// Declared parameters.
  let parameters: [Name: Parameter]
  /// Certificates and secrets, by name, in order.
  let credentials: [(name: Sourced<Name>, node: YAMLNode)]
  /// The folder payloads are relative to.
  let folder: ProfileFolder
  /// What the `source` of each file has, unless that has a finding.
  var sourceTexts: [Name: SourceText] = [:]

  struct SourceText: Sendable {
    let text: String
    let isExecutable: Bool
  }

  /// The packages that a node's overrides dropped with a plain list.
  var droppedItems: [DroppedItem] = []

  /// Whether its health is asked for by https on a port for the node alone: then its certificate has to say `localhost`.
  var isSecureOnLoopback: Bool {
    (tree["health"]?.entries ?? []).contains { probe in
      guard let port = probe.value["https"]?.scalarText, let from = tree["ports"]?[port]?["from"]?.elements
      else { return false }
      return !from.isEmpty && from.allSatisfy { $0.scalarText == "local" }
    }
  }

  var hasRestoreTask: Bool {
    tree.named("tasks").contains { $0.node["when"]?.scalarText == ServiceTask.Trigger.restore.rawValue }
  }

  /// A declared parameter.
  struct Parameter: Sendable {
    let name: Sourced<Name>
    let type: ParameterType
    let standard: Sourced<String>?
  }
}

/// Decodes what a service is on every node.
struct ServiceDecoder {
  let tree: YAMLNode
  let folder: ProfileFolder
  var report = Report()

  init(_ tree: YAMLNode, folder: ProfileFolder) {
    self.tree = tree
    self.folder = folder
  }

  mutating func decode() -> ServiceTemplate? {
    guard let name = tree.sourced("service", Name.init) else { return nil }
    let text = name.value.description
    var service = Service(
      name: name, unitName: tree.text("unit-name") ?? Sourced(text, name.origin),
      description: tree.text("description") ?? Sourced(text, .standard("service.description")),
      start: decodeStartPolicy(),
      identity: tree.sourced("user", AccountName.init).map(Identity.account)
        ?? .dynamic(.standard("service.user")),
      sandbox: sandbox())
    service.documentation = tree.list("documentation") { $0 }
    service.kind =
      tree.sourced("existing-unit", ExistingUnit.name).map(Service.Kind.existing)
      ?? (ServiceShape.isFilesOnly(tree) ? .files : .generated)
    service.packages = tree.list("packages") { $0 }
    service.replacedPackages = tree.list("replaces-packages") { $0 }
    service.replacedUnits = tree.list("replaces", ExistingUnit.name)
    service.programs = programs(of: name.value)
    service.runtimeDirectory = tree.text("runtime-directory")
    service.workingDirectory = tree.sourced("working-directory", TargetPath.init)
    service.writablePaths = tree.list("writes", TargetPath.init)
    service.limits = (tree["limits"]?.entries ?? []).compactMap { entry in
      entry.value.sourced { $0 }.map { (entry.key, $0) }
    }.sorted { $0.name < $1.name }
    service.state = state(of: text)
    service.declaresData = tree.sourced("has-data", Grammar.truth)?.value
    service.dependencies = dependencies()
    service.rawDirectives = rawDirectives()
    service.instances = tree.list("instances") { $0 }
    service.escapedInstances = service.instances.map { UnitEscaping.escape($0.value) }
    contain(&service)
    let excluded = ServiceShape.report(on: tree)
    report.merge(excluded.hasErrors ? excluded : ServiceCheck.report(on: tree))
    return ServiceTemplate(
      fixed: service, tree: tree, parameters: parameters(), credentials: tree.named("credentials"),
      folder: folder)
  }

  private func dependencies() -> [Dependency] {
    Dependency.Strength.allCases.flatMap { strength in
      tree.list(strength.rawValue, DependencyName.init).map { word in
        Dependency(
          strength: strength, service: Sourced(word.value.service, word.origin),
          point: word.value.point ?? .started,
          unit: "")
      }
    }
  }
}
