internal import SystemdUnits

/// An ordering cycle that a host has only with packages that were not read.
public struct PackageCycle: Sendable {
  public let cycle: OrderingCycle
  /// The graph with the packages, to which the cycle's numbers refer.
  public let graph: UnitGraph
  /// The Debian release whose packages close the cycle.
  public let release: Int
  /// The packages that the cycle needs.
  public let packages: [SystemPackage]
  /// Other sets of packages with which the same lines cause a cycle.
  public internal(set) var alternatives: [[SystemPackage]] = []
}

/// Finds the ordering cycles that pass through both a graph's own units and those of other packages.
public struct PackageCycleSearch {
  private let graph: UnitGraph
  private let stock: StockKnowledge
  /// The causes of the cycles that the graph has by itself. They are reported already.
  private let knownCauses: [DependencyEdge]
  private let candidates: PackageCandidates

  /// Returns `nil` if no own unit is in a ring even with all packages at once, which saves trying each combination.
  ///
  /// - Parameters:
  ///   - hostPackages: Whether the hosts have a package or a service, where the project says so.
  ///   - knownCauses: The ordering dependencies of the cycles that the graph has without any other package.
  public init?(
    _ graph: UnitGraph, stock: StockKnowledge, hostPackages: [String: Bool],
    without knownCauses: [DependencyEdge]
  ) {
    self.graph = graph
    self.stock = stock
    self.knownCauses = knownCauses
    candidates = PackageCandidates(for: graph, stock: stock, hostPackages: hostPackages)
    guard !candidates.all.isEmpty,
      graph.adding(candidates.all, stock: stock).addingDependenciesOnInstances(stock: stock)
        .hasRingThroughOwnUnits(without: knownCauses)
    else { return nil }
  }

  /// Returns one cycle for each set of lines that cause any at boot, or when an own unit starts.
  public func findCycles() -> [PackageCycle] {
    findCycles(in: graph) { $0.cyclesThroughOwnUnits(without: knownCauses) }
  }

  /// Returns one cycle for each set of lines that cause any on a running host.
  public func findLaterCycles() -> [PackageCycle] {
    findCycles(in: graph.addingDependenciesOnInstances(stock: stock)) {
      LaterCycleSearch($0, stock: stock).findCycles(without: knownCauses)
    }
  }

  private func findCycles(in graph: UnitGraph, using search: (UnitGraph) -> [OrderingCycle]) -> [PackageCycle]
  {
    var found: [PackageCycle] = []
    var indexByCause: [DependencyEdge: Int] = [:]
    for cycle in candidates.combinations.flatMap({ findCycles(in: graph, with: $0, using: search) }) {
      let causes = cycle.graph.ownCauses(among: cycle.cycle.edges)
      if let index = causes.lazy.compactMap({ indexByCause[$0] }).first {
        found[index].addAlternative(cycle.packages)
      } else {
        for cause in causes { indexByCause[cause] = found.count }
        found.append(cycle)
      }
    }
    return found
  }

  private func findCycles(
    in graph: UnitGraph, with combination: PackageCandidates.Combination,
    using search: (UnitGraph) -> [OrderingCycle]
  ) -> [PackageCycle] {
    var extended = graph.adding(combination.packages, stock: stock)
    extended.disableAlternatives(to: combination.packages)
    return search(extended).compactMap { cycle in
      let packages = requiredPackages(for: cycle, in: extended, extending: graph, among: combination.packages)
      guard !packages.isEmpty else { return nil }
      return PackageCycle(cycle: cycle, graph: extended, release: combination.release, packages: packages)
    }
  }

  /// Returns the packages that have a unit in a cycle, and those that are needed to start all of its units.
  private func requiredPackages(
    for cycle: OrderingCycle, in extended: UnitGraph, extending graph: UnitGraph,
    among packages: [SystemPackage]
  ) -> [SystemPackage] {
    let units = cycle.units.map { extended.nodes[$0] }
    var anchors = [cycle.anchor]
    if case .stop(let starts) = cycle.occasion { anchors = extended.bootTargets + starts.map(\.unit) }
    let providers = packages.filter { package in
      units.contains { $0.state == .stock && package.provides($0.name) }
    }
    var required = Set(providers.map(\.name))
    let select = { (names: Set<String>) in packages.filter { names.contains($0.name) } }
    let isEnough = { (names: Set<String>) in
      graph.adding(select(names), stock: stock).starts(
        units.map(\.name), with: anchors.map { extended.nodes[$0].name })
    }
    if !isEnough(required) {
      let others = packages.filter { !$0.isUnknown }.map(\.name)
      required.formUnion(others.first { isEnough(required.union([$0])) }.map { [$0] } ?? others)
    }
    var seen = Set<String>()
    return select(required).filter { seen.insert($0.name).inserted }
  }
}

extension PackageCycle {
  /// Records other packages that close the cycle, unless they include a set that is known to be enough.
  fileprivate mutating func addAlternative(_ other: [SystemPackage]) {
    let names = Set(other.map(\.name))
    let isCovered = ([packages] + alternatives).contains { names.isSuperset(of: $0.map(\.name)) }
    if !isCovered { alternatives.append(other) }
  }
}
