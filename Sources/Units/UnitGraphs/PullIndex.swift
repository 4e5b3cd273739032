/// Who pulls in whom or, turned round, who is pulled in by whom.
struct PullIndex: Sendable {
  private var starts: [Int32]
  private var targets: [(node: Int32, kind: DependencyKind)]
  private let canStart: [Bool]

  private let others: [(from: Int32, to: Int32)]

  /// `others` are wanted as well.
  init(_ graph: UnitGraph, isTurned: Bool = false, alsoPulled others: [(from: Int32, to: Int32)] = []) {
    self.others = others
    var starts = [Int32](repeating: 0, count: graph.nodes.count + 1)
    for edge in graph.edges where edge.kind.pullsIn {
      starts[Int(isTurned ? edge.to : edge.from) + 1] += 1
    }
    for pair in others { starts[Int(isTurned ? pair.to : pair.from) + 1] += 1 }
    for index in 1..<max(starts.count, 1) { starts[index] += starts[index - 1] }
    var next = starts
    targets = [(Int32, DependencyKind)](repeating: (0, .wants), count: Int(starts.last ?? 0))
    for edge in graph.edges where edge.kind.pullsIn {
      let (from, to) = isTurned ? (edge.to, edge.from) : (edge.from, edge.to)
      targets[Int(next[Int(from)])] = (to, edge.kind)
      next[Int(from)] += 1
    }
    for pair in others {
      let (from, to) = isTurned ? (pair.to, pair.from) : (pair.from, pair.to)
      targets[Int(next[Int(from)])] = (to, .wants)
      next[Int(from)] += 1
    }
    self.starts = starts
    canStart = graph.nodes.map(\.canStart)
  }

  /// Who is pulled in by whom.
  func turned(_ graph: UnitGraph) -> PullIndex { PullIndex(graph, isTurned: true, alsoPulled: others) }

  func hasEdge(from node: Int, to other: Int) -> Bool {
    (Int(starts[node])..<Int(starts[node + 1])).contains { Int(targets[$0].node) == other }
  }

  /// Returns for each node whether the start of some units brings it along over the dependencies that `follows` takes.
  func marks(from anchors: some Sequence<Int>, follows: (DependencyKind) -> Bool) -> [Bool] {
    var marks = [Bool](repeating: false, count: canStart.count)
    for anchor in anchors { mark(from: anchor, in: &marks, follows: follows) }
    return marks
  }

  /// Marks all that a start of `anchor` brings along over dependencies that `follows` takes.
  func mark(from anchor: Int, in marks: inout [Bool], follows: (DependencyKind) -> Bool) {
    guard !marks[anchor] else { return }
    marks[anchor] = true
    var open = [anchor]
    while let node = open.popLast() {
      for index in Int(starts[node])..<Int(starts[node + 1]) {
        let (target, kind) = targets[index]
        guard follows(kind), canStart[Int(target)], !marks[Int(target)] else { continue }
        marks[Int(target)] = true
        open.append(Int(target))
      }
    }
  }
}
