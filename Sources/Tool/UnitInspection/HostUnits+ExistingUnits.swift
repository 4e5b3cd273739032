internal import FleetModel
internal import Pipeline

extension HostUnits {
  /// Enables the units that a node's services name in `existing-unit`, with the drop-ins that its profiles give them.
  public mutating func includeExistingUnits() {
    generated += node.map(NodeUnitLint.dropIns) ?? []
  }

  /// The note that says what is unknown about a node's existing units, or `nil` if it has none.
  public var existingUnitsNote: String? {
    guard let node, !node.existingUnits.isEmpty else { return nil }
    let names = node.existingUnits.joined(separator: ", ")
    return node.target.isNixOS
      ? "left out the units that NixOS modules define: \(names)"
      : "only the dependencies from the profiles are known for \(names)"
  }
}
