/// Ordering dependencies that lead from a unit back to itself, whether or not anything starts its units.
struct Ring {
  /// Each one's later unit is the next one's earlier unit.
  let edges: [DependencyEdge]
  let units: [Int]

  init(_ edges: [DependencyEdge]) {
    self.edges = edges
    units = edges.map { Int($0.earlier ?? 0) }
  }
}

/// Finds the rings among some units of a graph.
struct RingSearch {
  /// More cycles in one knot than anyone reads.
  private static let limit: Int = 32
  /// Starting points of the search for the shortest cycle in a knot, and the units that all of them
  /// together may walk through, so that a huge one ends.
  private static let startLimit: Int = 64
  private static let walkLimit: Int = 100_000

  private let graph: UnitGraph
  private let order: OrderIndex
  private var removed: Set<Int64>

  /// - Parameter excluded: Ordering dependencies to treat as absent.
  init(in graph: UnitGraph, among isIncluded: [Bool], without excluded: [DependencyEdge] = []) {
    self.graph = graph
    order = OrderIndex(graph, isIncluded: isIncluded)
    removed = Set(excluded.map(Self.pair))
  }

  /// Searches all units that can start.
  init(in graph: UnitGraph, without excluded: [DependencyEdge] = []) {
    self.init(in: graph, among: graph.nodes.map(\.canStart), without: excluded)
  }

  /// The units that are part of any ring. This is quicker than finding the rings.
  var unitsInRings: [Int] { Array(components(from: Array(graph.nodes.indices)).joined()) }

  /// Returns the rings, the shortest of each knot first. Each has other lines of files than those before it.
  ///
  /// - Parameter limitedToOwnUnits: Whether only rings with an own dependency count. Several of them may then share the
  ///   dependencies of a package.
  mutating func findRings(limitedToOwnUnits: Bool) -> [Ring] {
    var rings: [Ring] = []
    var roots = Array(graph.nodes.indices)
    for _ in 0..<Self.limit {
      let components = components(from: roots)
      if components.isEmpty { break }
      for component in components {
        guard let edges = shortestCycle(in: component) else {
          for node in component { removeAll(from: node) }
          continue
        }
        let written = edges.filter { $0.origin.word == "file" }
        let own = limitedToOwnUnits ? graph.ownCauses(among: edges) : []
        removed.formUnion(([own, written].first { !$0.isEmpty } ?? edges).map(Self.pair))
        if !limitedToOwnUnits || !own.isEmpty { rings.append(Ring(edges)) }
      }
      roots = components.flatMap { $0 }.sorted()
    }
    return rings
  }

  private func components(from roots: [Int]) -> [[Int]] {
    let (gone, edges) = (removed, graph.edges)
    var finder = ComponentFinder(nodeCount: graph.nodes.count, order) { index in
      !gone.isEmpty && gone.contains(Self.pair(edges[index]))
    }
    finder.find(from: roots)
    let named = finder.components.map { $0.sorted { graph.nodes[$0].name < graph.nodes[$1].name } }
    return named.sorted { graph.nodes[$0[0]].name < graph.nodes[$1[0]].name }
  }

  private static func pair(_ edge: DependencyEdge) -> Int64 {
    Int64(edge.earlier ?? 0) << 32 | Int64(edge.later ?? 0)
  }

  /// Returns `nil` if none of the starting points within the limit is on a cycle.
  private func shortestCycle(in component: [Int]) -> [DependencyEdge]? {
    var best: [Int]?
    let members = Set(component)
    for start in component.prefix(max(1, min(Self.startLimit, Self.walkLimit / component.count))) {
      guard let found = shortestCycle(through: start, within: members, shorterThan: best?.count ?? Int.max)
      else { continue }
      best = found
      if found.count == 2 { break }
    }
    return best?.map { graph.edges[$0] }
  }

  private mutating func removeAll(from node: Int) {
    for index in 0..<order.count(from: node) {
      removed.insert(Self.pair(graph.edges[order.edge(from: node, at: index)]))
    }
  }

  /// Breadth first from a unit back to itself; the edges' positions.
  private func shortestCycle(through start: Int, within members: Set<Int>, shorterThan limit: Int) -> [Int]? {
    var cameBy: [Int: Int] = [:]
    var level = [start]
    var length = 0
    while !level.isEmpty, length + 1 < limit {
      length += 1
      var next: [Int] = []
      for node in level {
        for index in 0..<order.count(from: node) {
          let edge = order.edge(from: node, at: index)
          let later = order.later(from: node, at: index)
          guard members.contains(later), cameBy[later] == nil, !removed.contains(Self.pair(graph.edges[edge]))
          else { continue }
          cameBy[later] = edge
          if later == start { return path(to: start, cameBy) }
          next.append(later)
        }
      }
      level = next
    }
    return nil
  }

  private func path(to start: Int, _ cameBy: [Int: Int]) -> [Int] {
    var edges: [Int] = []
    var node = start
    repeat {
      guard let edge = cameBy[node] else { break }
      edges.append(edge)
      node = Int(graph.edges[edge].earlier ?? 0)
    } while node != start
    return edges.reversed()
  }
}
