public import FleetModel

/// Nodes that should have changed before others do.
public struct Precedence: Sendable {
  let first: Set<Name>
  let then: Set<Name>

  public init(_ first: Set<Name>, before then: Set<Name>) { (self.first, self.then) = (first, then) }

  /// Whether it puts one of these nodes before one of those.
  public func puts(_ nodes: [Name], before others: [Name]) -> Bool {
    !first.isDisjoint(with: nodes) && !then.isDisjoint(with: others)
  }
}

/// Reorders waves by precedences. It only splits waves and never joins them, so no step takes more away than it did.
struct WaveOrder {
  private let waves: [RolloutPlan.Wave]
  private let changing: Set<Name>
  /// Members of a group that wait for each other, and so stay in one wave.
  private var companions: [Set<Name>] = []
  private var predecessors: [Name: Set<Name>] = [:]

  /// Members of a group may change places only while all that the group counts on are up.
  ///
  /// - Parameters:
  ///   - groups: The members of each quorum group.
  ///   - weak: Nodes that are down in one of their groups.
  init(_ waves: [RolloutPlan.Wave], groups: [Set<Name>], weak: Set<Name>) {
    (self.waves, changing) = (waves, Set(waves.flatMap(\.nodes)))
    let fixed: [Int] = waves.indices.filter {
      waves[$0].kind != .update || !waves[$0].interrupts.isEmpty || !weak.isDisjoint(with: waves[$0].nodes)
    }
    let members: Set<Name> = Set(groups.joined())
    companions = fixed.map { members.intersection(waves[$0].nodes) }
    for group in groups {
      for index in fixed {
        let own: Set<Name> = group.intersection(waves[index].nodes)
        add(Precedence(group.intersection(waves[..<index].flatMap(\.nodes)), before: own))
        add(Precedence(own, before: group.intersection(waves[(index + 1)...].flatMap(\.nodes))))
      }
    }
  }

  /// Follows a precedence as far as the earlier ones allow.
  mutating func add(_ precedence: Precedence) {
    let (first, then): (Set<Name>, Set<Name>) = (whole(precedence.first), whole(precedence.then))
    let earlier: Set<Name> = ancestors(of: first)
    for node in then.subtracting(first) {
      let possible: Set<Name> =
        earlier.contains(node) ? first.filter { !ancestors(of: [$0]).contains(node) } : first
      predecessors[node, default: []].formUnion(possible)
    }
  }

  /// The waves in their former order, but each after the nodes that it waits for.
  var result: [RolloutPlan.Wave] {
    var (ordered, done): ([RolloutPlan.Wave], Set<Name>) = ([], [])
    func place(_ wanted: Set<Name>) {
      for var wave in waves where !wanted.isSubset(of: done) {
        wave.nodes.removeAll { !wanted.contains($0) }
        place(ancestors(of: Set(wave.nodes)).subtracting(done))
        wave.nodes.removeAll { !done.insert($0).inserted }
        if !wave.nodes.isEmpty { ordered.append(wave) }
      }
    }
    place(changing)
    return ordered
  }

  private func whole(_ nodes: Set<Name>) -> Set<Name> {
    nodes.intersection(changing).union(companions.filter { !$0.isDisjoint(with: nodes) }.joined())
  }

  private func ancestors(of nodes: Set<Name>) -> Set<Name> {
    var (found, open): (Set<Name>, [Name]) = ([], Array(nodes))
    while let node = open.popLast() {
      for other in predecessors[node] ?? [] where found.insert(other).inserted { open.append(other) }
    }
    return found
  }
}
