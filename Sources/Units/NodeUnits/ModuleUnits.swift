public import FleetModel

extension Node {
  /// The units that its own may name although imagegen does not write them.
  public var foreignUnits: [String] { existingUnits + existingUnits.compactMap(completion(of:)) }

  /// The unit that is reached once a NixOS module's daemon can be used. Since NixOS 25.11, PostgreSQL gets its databases and
  /// users after its own unit has started. Earlier releases lack the target, and systemd then ignores the order.
  func completion(of unit: String) -> String? {
    target.isNixOS && unit == "postgresql.service" && existingUnits.contains(unit) ? "postgresql.target" : nil
  }
}
