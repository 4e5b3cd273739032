/// The edges of a graph by unit: those that leave it, or those that lead to it. Built in time linear in
/// the edges.
public struct EdgeIndex: Sendable {
  /// The unit that an edge is found by.
  public enum End: Sendable {
    /// The one that has the dependency.
    case from
    /// The one that it names.
    case to
  }

  /// The edges of one node, in the graph's order.
  public struct Edges: RandomAccessCollection, Sendable {
    @usableFromInline let storage: Storage
    public let startIndex: Int
    public let endIndex: Int

    @inlinable public subscript(position: Int) -> DependencyEdge {
      storage.edges[Int(storage.positions[position])]
    }
  }

  /// A class, so that handing out the edges of a node retains one reference.
  @usableFromInline final class Storage: Sendable {
    /// The graph's own array, which the index shares.
    @usableFromInline let edges: [DependencyEdge]
    /// Positions in `edges`, those of a node side by side.
    @usableFromInline let positions: [Int32]

    init(edges: [DependencyEdge], positions: [Int32]) { (self.edges, self.positions) = (edges, positions) }
  }

  private let storage: Storage
  private let starts: [Int32]

  /// Indexes all edges of a graph by one of their ends.
  public init(_ graph: UnitGraph, by end: End) {
    var positions = [Int32](repeating: 0, count: graph.edges.count)
    var starts = [Int32](repeating: 0, count: graph.nodes.count + 1)
    for edge in graph.edges { starts[Int(end == .from ? edge.from : edge.to) + 1] += 1 }
    for index in 1..<starts.count { starts[index] += starts[index - 1] }
    var next = starts
    for (position, edge) in graph.edges.enumerated() {
      let node = Int(end == .from ? edge.from : edge.to)
      positions[Int(next[node])] = Int32(truncatingIfNeeded: position)
      next[node] += 1
    }
    self.starts = starts
    storage = Storage(edges: graph.edges, positions: positions)
  }

  public subscript(node: Int) -> Edges {
    Edges(storage: storage, startIndex: Int(starts[node]), endIndex: Int(starts[node + 1]))
  }
}
