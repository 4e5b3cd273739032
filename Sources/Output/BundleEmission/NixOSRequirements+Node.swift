internal import Bundles
internal import Diagnostics
internal import FleetModel

extension BundleManifest.NixOSRequirements {
  /// Describes the system that the flake gives a node, or returns `nil` if the node does not run NixOS.
  init?(for node: Node, units: UnitTable) {
    guard node.target.isNixOS else { return nil }
    let existingUnits = Set(node.existingUnits)
    self.init(
      hostName: node.hostName.value.description,
      programs: Array(Set(node.services.flatMap(\.programs).map(\.pathOnNixOS))),
      generatedUnits: units.units.map(\.name).filter { !existingUnits.contains($0) },
      existingUnits: Array(existingUnits))
  }
}
