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

  /// Those of a node side by side.
  private let edges: [DependencyEdge]
  private let starts: [Int32]

  /// Indexes all edges of a graph by one of their ends.
  public init(_ graph: UnitGraph, by end: End) {
    var edges = graph.edges
    var starts = [Int32](repeating: 0, count: graph.nodes.count + 1)
    for edge in edges { starts[Int(end == .from ? edge.from : edge.to) + 1] += 1 }
    for index in 1..<starts.count { starts[index] += starts[index - 1] }
    var next = starts
    for edge in graph.edges {
      let node = Int(end == .from ? edge.from : edge.to)
      edges[Int(next[node])] = edge
      next[node] += 1
    }
    self.starts = starts
    self.edges = edges
  }

  /// The edges of a node, in the graph's order.
  public subscript(node: Int) -> ArraySlice<DependencyEdge> {
    edges[Int(starts[node])..<Int(starts[node + 1])]
  }
}
