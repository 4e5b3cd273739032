internal import Diagnostics
public import FleetModel
internal import YAMLSources

/// What a node adds to the shared files of the fleet's flake, as numbers that are equal for equal additions.
///
/// A build resolves only one node for each number, unless it builds the others too.
public struct FlakeParts: Hashable, Sendable {
  /// The number of the node's system and keys.
  public let system: Int
  /// For each service, the number of its programs, ports and data directories.
  public let services: [Name: Int]
}

/// Gives numbers to the settings on which the shared files of the fleet's flake depend.
struct FlakeSettings {
  private struct System: Hashable {
    let roles: [Name]
    let target: [String]
    let firstBoot: [String]
    let authorizedKeys: [String]
    let hasHardwareReport: Bool
  }

  private struct Service: Hashable {
    let system: Int
    let name: Name
    let overrides: [YAMLEntry]
    /// Those of its dependencies that the node has too, for which it may wait.
    let dependencies: [Name]
  }

  /// Overriding these keys changes no program, port or data directory of a service, nor whether it has first-boot steps.
  private static let unrelatedServiceKeys: Set<String> = [
    ServiceKeys.credentials.name, ServiceKeys.description.name, ServiceKeys.environment.name,
    ServiceKeys.environmentFile.name, ServiceKeys.files.name, ServiceKeys.health.name,
    ServiceKeys.sandbox.name, ServiceKeys.start.name, ServiceKeys.unit.name,
  ]

  private(set) var parts: [Name: FlakeParts] = [:]
  /// Nodes with equal parts share their memory.
  private var distinctParts: Set<FlakeParts> = []
  private var systems: [System: Int] = [:]
  private var services: [Service: Int] = [:]

  mutating func add(_ node: ComposedNode, access: Access, templates: [Name: ServiceTemplate]) {
    let system = number(
      of: System(
        roles: node.roles.map(\.value), target: Self.scalars(in: node.tree[NodeKeys.target]),
        firstBoot: Self.scalars(in: node.tree[NodeKeys.firstBoot]),
        authorizedKeys: access.allKeys.map(\.value),
        hasHardwareReport: node.tree[NodeKeys.facter] != nil))
    let names = node.services.map(\.value)
    var numbers: [Name: Int] = [:]
    for name in names {
      let overrides = (node.overrides[name] ?? []).flatMap(\.entries).filter {
        !Self.unrelatedServiceKeys.contains($0.key)
      }
      // An override may name any other service of the node.
      let dependencies =
        overrides.isEmpty ? templates[name]?.fixed.dependencies.map(\.service.value) ?? [] : names
      numbers[name] = number(
        of: Service(
          system: system, name: name, overrides: overrides, dependencies: dependencies.filter(names.contains))
      )
    }
    parts[node.name.value] =
      distinctParts.insert(FlakeParts(system: system, services: numbers)).memberAfterInsert
  }

  private mutating func number(of system: System) -> Int {
    let number = systems[system] ?? systems.count + services.count
    systems[system] = number
    return number
  }

  private mutating func number(of service: Service) -> Int {
    let number = services[service] ?? systems.count + services.count
    services[service] = number
    return number
  }

  private static func scalars(in mapping: YAMLNode?) -> [String] {
    (mapping?.entries ?? []).flatMap { [$0.key, $0.value.scalarText ?? ""] }
  }
}
