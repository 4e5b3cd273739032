/// Puts the entries of several nodes in order of time, while they arrive. Each node's own order stays.
///
/// An entry is due when no other node can still send an earlier one. Times are milliseconds of a clock that nobody sets.
struct JournalMerge {
  /// How long a new entry waits for earlier ones of other nodes.
  static let delay = 200

  private enum Phase {
    case connecting, sendingOld, following, ended
  }

  private struct Node {
    var phase = Phase.connecting
    var queue: ArraySlice<(entry: JournalEntry, arrival: Int)> = []
  }

  private var nodes: [Node]
  private let patience: Int

  /// - Parameter patience: Until when the others wait for a node that has sent nothing.
  init(nodeCount nodes: Int, connectionDeadline patience: Int) {
    self.nodes = Array(repeating: Node(), count: nodes)
    self.patience = patience
  }

  /// How many entries of a node are not due yet.
  func pendingCount(ofNode node: Int) -> Int { nodes[node].queue.count }

  mutating func add(_ entry: JournalEntry, fromNode node: Int, at now: Int) {
    if nodes[node].phase == .connecting { nodes[node].phase = .sendingOld }
    nodes[node].queue.append((entry, now))
  }

  /// The node has sent all that was there.
  mutating func markCaughtUp(node: Int) { nodes[node].phase = .following }

  mutating func markEnded(node: Int) { nodes[node].phase = .ended }

  /// Takes those that are due.
  mutating func removeDueEntries(at now: Int) -> [JournalEntry] {
    var entries: [JournalEntry] = []
    while let (index, arrival) = earliest, !nodes.contains(where: { isAwaited($0, since: arrival, at: now) })
    {
      entries.append(nodes[index].queue.removeFirst().entry)
      // A slice keeps what it has dropped.
      if nodes[index].queue.startIndex > 4096 + nodes[index].queue.count {
        nodes[index].queue = Array(nodes[index].queue)[...]
      }
    }
    return entries
  }

  private var earliest: (node: Int, arrival: Int)? {
    var best: (node: Int, arrival: Int, time: Int)?
    for (index, node) in nodes.enumerated() {
      guard let first = node.queue.first, best.map({ first.entry.microseconds < $0.time }) ?? true else {
        continue
      }
      best = (index, first.arrival, first.entry.microseconds)
    }
    return best.map { ($0.node, $0.arrival) }
  }

  private func isAwaited(_ node: Node, since arrival: Int, at now: Int) -> Bool {
    guard node.queue.isEmpty else { return false }
    return switch node.phase {
    case .connecting: now < patience
    case .sendingOld: true
    case .following: now < arrival + Self.delay
    case .ended: false
    }
  }
}
