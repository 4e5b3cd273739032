/// Sorts the entries of several nodes by time while they arrive, and preserves each node's own order.
///
/// An entry is due when no other node can still send an earlier one. Arrival times and deadlines are
/// milliseconds of the monotonic clock.
struct JournalMerge {
  /// The number of milliseconds for which a new entry waits for earlier ones of other nodes.
  static let delay: Int = 200
  /// A queue is compacted once its removed entries outnumber the remaining ones by more than this.
  private static let compactionThreshold: Int = 4096

  private enum Phase {
    case connecting, sendingBacklog, following, ended
  }

  private struct Node {
    var phase: Phase = .connecting
    var queue: ArraySlice<(entry: JournalEntry, arrival: Int)> = []
  }

  private var nodes: [Node]
  private let connectionDeadline: Int

  /// Creates an empty merge for nodes that are identified by their index.
  ///
  /// - Parameter connectionDeadline: The time until which the others wait for a node that has sent nothing.
  init(nodeCount: Int, connectionDeadline: Int) {
    nodes = Array(repeating: Node(), count: nodeCount)
    self.connectionDeadline = connectionDeadline
  }

  /// Returns the number of entries that are still queued for a node.
  func pendingCount(ofNode node: Int) -> Int { nodes[node].queue.count }

  /// Queues an entry that arrived from a node at the time `now`.
  mutating func add(_ entry: JournalEntry, fromNode node: Int, at now: Int) {
    if nodes[node].phase == .connecting { nodes[node].phase = .sendingBacklog }
    nodes[node].queue.append((entry, now))
  }

  /// Records that a node has sent its existing entries, and will send only new ones.
  mutating func markCaughtUp(node: Int) { nodes[node].phase = .following }

  /// Records that a node will send no more entries, so that the others stop waiting for it.
  mutating func markEnded(node: Int) { nodes[node].phase = .ended }

  /// Removes and returns, in order of time, the entries that no longer need to wait for other nodes.
  mutating func removeDueEntries(at now: Int) -> [JournalEntry] {
    var entries: [JournalEntry] = []
    while let (index, arrival) = earliest,
      !nodes.contains(where: { mustWait(for: $0, arrival: arrival, now: now) })
    {
      entries.append(nodes[index].queue.removeFirst().entry)
      // A slice retains the storage of its removed elements.
      if nodes[index].queue.startIndex > Self.compactionThreshold + nodes[index].queue.count {
        nodes[index].queue = Array(nodes[index].queue)[...]
      }
    }
    return entries
  }

  /// The node and the arrival time of the oldest entry at the head of any queue.
  private var earliest: (node: Int, arrival: Int)? {
    var result: (node: Int, arrival: Int)?
    var earliestTime = Int.max
    for (index, node) in nodes.enumerated() {
      guard let head = node.queue.first, result == nil || head.entry.microseconds < earliestTime else {
        continue
      }
      result = (index, head.arrival)
      earliestTime = head.entry.microseconds
    }
    return result
  }

  /// Returns whether an entry that arrived at `arrival` must wait, because `node` may still send an older one.
  private func mustWait(for node: Node, arrival: Int, now: Int) -> Bool {
    guard node.queue.isEmpty else { return false }
    return switch node.phase {
    case .connecting: now < connectionDeadline
    case .sendingBacklog: true
    case .following: now < arrival + Self.delay
    case .ended: false
    }
  }
}
