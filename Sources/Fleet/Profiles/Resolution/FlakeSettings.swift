internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// The settings of a node on which the shared files of the fleet's flake depend.
///
/// Nodes with equal settings add the same systems, keys, programs, ports and data directories to the flake. A build
/// therefore resolves only one of them, unless it builds the others too.
struct FlakeSettings: Hashable {
  /// Overriding these keys changes no program, port or data directory of a service, nor whether it has first-boot steps.
  private static let unrelatedServiceKeys: Set<String> = [
    ServiceKeys.credentials.name, ServiceKeys.description.name, ServiceKeys.environment.name,
    ServiceKeys.environmentFile.name, ServiceKeys.files.name, ServiceKeys.health.name,
    ServiceKeys.sandbox.name, ServiceKeys.start.name, ServiceKeys.unit.name,
  ]

  private let roles: [Name]
  private let services: [Name]
  private let target: [String]
  private let firstBoot: [String]
  private let authorizedKeys: [String]
  private let hasHardwareReport: Bool
  private let overrides: [Name: [YAMLEntry]]

  init(of node: ComposedNode, access: Access) {
    roles = node.roles.map(\.value)
    services = node.services.map(\.value)
    target = Self.scalars(in: node.tree[NodeKeys.target])
    firstBoot = Self.scalars(in: node.tree[NodeKeys.firstBoot])
    authorizedKeys = access.allKeys.map(\.value)
    hasHardwareReport = node.tree[NodeKeys.facter] != nil
    overrides = node.overrides.mapValues { layers in
      layers.flatMap(\.entries).filter { !Self.unrelatedServiceKeys.contains($0.key) }
    }
  }

  private static func scalars(in mapping: YAMLNode?) -> [String] {
    (mapping?.entries ?? []).flatMap { [$0.key, $0.value.scalarText ?? ""] }
  }
}
