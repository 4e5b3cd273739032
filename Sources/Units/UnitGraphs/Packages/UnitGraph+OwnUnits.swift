/// Tells the units that were read, which are the graph's own, from those of systemd and of other packages.
extension UnitGraph {
  /// Returns whether a line of an own unit or drop-in states a dependency.
  func isWrittenInOwnUnit(_ edge: DependencyEdge) -> Bool {
    if case .file(let setting) = edge.origin { setting >= 0 } else { false }
  }

  /// Returns whether a dependency follows from an own unit file, or from a line of an own drop-in.
  func isOwn(_ edge: DependencyEdge) -> Bool {
    switch edge.origin {
    case .file(let setting), .implied(let setting), .derived(let setting), .install(let setting):
      setting >= 0 || nodes[Int(edge.owner)].state == .loaded
    case .standard: nodes[Int(edge.owner)].state == .loaded
    case .link: true
    }
  }

  /// Returns the own dependencies of a cycle that its author would change: the written ones, if there are any.
  public func ownCauses(among edges: [DependencyEdge]) -> [DependencyEdge] {
    let written = edges.filter(isWrittenInOwnUnit)
    return written.isEmpty ? edges.filter(isOwn) : written
  }

  /// For each node, whether it has an own file or drop-in, or is named in one.
  var nodesNamedByOwnUnits: [Bool] {
    var isNamed = nodes.map { $0.unit != nil }
    for edge in edges where edge.kind != .conflicts {
      if isWrittenInOwnUnit(edge) { isNamed[Int(edge.to)] = true }
      if case .install = edge.origin { isNamed[Int(edge.from)] = true }
    }
    return isNamed
  }
}
