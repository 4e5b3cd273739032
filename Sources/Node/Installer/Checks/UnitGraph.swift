internal import InstallerCalls

/// The units that start together once a release is installed, and the order in which they start.
///
/// It includes the default dependencies that systemd adds (systemd.service(5), systemd.target(5) and others).
struct UnitGraph {
  /// The units that start, by canonical name.
  private(set) var units: [String: UnitIndex.Unit] = [:]
  /// The canonical name for each name or alias.
  private var canonicalNames: [String: String] = [:]
  /// The units that each unit waits for.
  private var predecessors: [String: Set<String>] = [:]

  /// Builds the graph of the root units and of all units that they pull in.
  init(_ index: UnitIndex, from roots: [String]) throws(InstallerError) {
    try loadUnits(reachableFrom: roots, in: index)
    let names = units.keys.sorted()
    for name in names {
      for other in units[name]?.after ?? [] { order(name, after: other) }
      for other in units[name]?.before ?? [] { order(other, after: name) }
    }
    let namesWithDefaults = names.filter { units[$0]?.hasDefaultDependencies ?? false }
    for name in namesWithDefaults { addDefaultOrdering(of: name) }
    for name in namesWithDefaults where name.hasSuffix(".target") { addDefaultOrdering(ofTarget: name) }
  }

  /// Returns the units that can never start in order, because they are in an ordering cycle or wait for one.
  func unitsBlockedByCycles() -> Set<String> {
    var successors: [String: [String]] = [:]
    var waitCounts: [String: Int] = [:]
    for (name, awaitedUnits) in predecessors {
      waitCounts[name] = awaitedUnits.count
      for awaitedUnit in awaitedUnits { successors[awaitedUnit, default: []].append(name) }
    }
    var readyUnits = units.keys.filter { waitCounts[$0] == nil }
    while let name = readyUnits.popLast() {
      for successor in successors[name] ?? [] {
        waitCounts[successor, default: 0] -= 1
        if waitCounts[successor] == 0 { readyUnits.append(successor) }
      }
    }
    return Set(waitCounts.filter { $0.value > 0 }.map { $0.key })
  }

  /// Returns the shortest chain from a unit back to itself in which each unit waits for the next, if there is one.
  func shortestCycle(through start: String) -> [String]? {
    var parents: [String: String] = [:]
    var frontier = [start]
    while !frontier.isEmpty {
      var nextFrontier: [String] = []
      for unit in frontier {
        for other in (predecessors[unit] ?? []).sorted() where parents[other] == nil {
          parents[other] = unit
          if other == start { return [start] + Self.path(from: start, to: unit, parents: parents) + [start] }
          nextFrontier.append(other)
        }
      }
      frontier = nextFrontier
    }
    return nil
  }

  /// Returns the units after `start` up to and including `end`, given the unit from which a search reached each one.
  private static func path(from start: String, to end: String, parents: [String: String]) -> [String] {
    var reversedPath: [String] = []
    var current = end
    while current != start, let parent = parents[current] {
      reversedPath.append(current)
      current = parent
    }
    return reversedPath.reversed()
  }

  /// Adds the root units and all units that they pull in, except for masked ones.
  private mutating func loadUnits(reachableFrom roots: [String], in index: UnitIndex) throws(InstallerError) {
    var pendingNames = roots
    while let name = pendingNames.popLast() {
      guard canonicalNames[name] == nil, let unit = try index.loadUnit(named: name) else { continue }
      canonicalNames[name] = unit.name
      if unit.isMasked || units[unit.name] != nil { continue }
      canonicalNames[unit.name] = unit.name
      units[unit.name] = unit
      pendingNames += unit.pulledInUnits
    }
  }

  /// Records that one unit starts after another, if both are in the graph.
  private mutating func order(_ name: String, after other: String) {
    guard let name = canonicalNames[name], let other = canonicalNames[other], name != other,
      units[name] != nil, units[other] != nil
    else { return }
    predecessors[name, default: []].insert(other)
  }

  /// Adds the ordering that systemd gives a service, socket, timer or path unit by default.
  private mutating func addDefaultOrdering(of name: String) {
    let type = UnitIndex.fileExtension(of: name)
    switch type {
    case "service":
      order(name, after: "sysinit.target")
      order(name, after: "basic.target")
    case "socket", "timer", "path":
      order(name, after: "sysinit.target")
      order(type + "s.target", after: name)
      order(String(name.dropLast(type.utf8.count)) + "service", after: name)
    default:
      break
    }
  }

  /// Orders a target after the units that it pulls in, unless they start after it or have no default dependencies.
  private mutating func addDefaultOrdering(ofTarget target: String) {
    for name in units[target]?.pulledInUnits ?? [] {
      guard let name = canonicalNames[name], units[name]?.hasDefaultDependencies == true else { continue }
      let startsAfterTarget = predecessors[name]?.contains(target) ?? false
      if !startsAfterTarget { order(target, after: name) }
    }
  }
}
