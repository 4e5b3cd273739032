internal import Diagnostics
public import FleetModel
public import SystemdUnits

extension Node {
  /// The units that its own may name although imagegen does not write them.
  public var foreignUnits: [String] {
    let shippedUnits = shippedUnitFiles.filter { !$0.isForUsers }.map(\.relativePath)
      .filter { UnitName($0) != nil && !existingUnits.contains($0) }
    return existingUnits + existingUnits.compactMap(completion(of:)) + shippedUnits
  }

  /// The places of the units and drop-ins that its services have in `files`, apart from those that the node renders.
  public var shippedUnitFiles: [UnitSearchPath.Location] {
    services.flatMap { service in
      service.files.compactMap {
        $0.isMadeOnNode ? nil : UnitSearchPath.Location(ofFile: $0.path.value.description)
      }
    }
  }

  /// The unit that is reached once a NixOS module's daemon can be used. Since NixOS 25.11, PostgreSQL gets its databases and
  /// users after its own unit has started. Earlier releases lack the target, and systemd then ignores the order.
  func completion(of unit: String) -> String? {
    target.isNixOS && unit == "postgresql.service" && existingUnits.contains(unit) ? "postgresql.target" : nil
  }
}
