import SystemdUnits

/// Units that wait for one another in a ring.
public struct OrderingCycle: Hashable, Sendable {
  /// The dependencies that close it: each one's later unit is the next one's earlier.
  public let edges: [DependencyEdge]
  /// The units, each before the next, the last before the first.
  public let units: [Int]
  /// The unit whose start brings all of them into one transaction.
  public let anchor: Int
  /// Those whose jobs systemd may delete to break the ring; it takes one of them, at random. Empty
  /// when all are required by the anchor: then the whole start fails.
  public let victims: [Int]

  /// Whether systemd starts anything at all.
  public var isBreakable: Bool { !victims.isEmpty }

  /// The same cycle where it is known better which jobs may go.
  public func with(victims: [Int]) -> OrderingCycle {
    OrderingCycle(edges: edges, units: units, anchor: anchor, victims: victims)
  }
}

extension UnitGraph {
  /// The ordering cycles that a start can run into, shortest first in every knot of them, each with
  /// other lines of files than those before. Takes time linear in the edges for sets without cycles.
  public func orderingCycles() -> [OrderingCycle] { cyclesByStart().started }

  /// The same, and the rings that no single start runs into today: enabling another unit closes them.
  /// A latent ring's anchor is its first unit.
  public func cyclesByStart() -> (started: [OrderingCycle], latent: [OrderingCycle]) {
    var search = searchOfAllStarts()
    search.run()
    return (search.cycles, search.latent)
  }

  /// Returns the cycles that own units cause, as if some ordering dependencies were not there.
  func cyclesThroughOwnUnits(without excluded: [DependencyEdge]) -> [OrderingCycle] {
    var search = searchOfAllStarts()
    search.remove(excluded)
    search.isLimitedToOwnUnits = true
    search.run()
    return search.cycles
  }

  /// Returns whether any own dependency is in a cycle, which is quicker than finding the cycles.
  func hasCycleThroughOwnUnits(without excluded: [DependencyEdge]) -> Bool {
    var search = searchOfAllStarts()
    search.remove(excluded)
    let members = Set(search.components(from: Array(nodes.indices)).joined())
    return !members.isEmpty
      && edges.contains {
        $0.kind.isOrdering && isOwn($0) && members.contains(Int($0.from)) && members.contains(Int($0.to))
      }
  }

  /// Returns whether the start of one unit also starts all of some others.
  func starts(_ units: [UnitName], with anchor: UnitName) -> Bool {
    guard let anchor = node(named: anchor.description) else { return false }
    var isStarted = [Bool](repeating: false, count: nodes.count)
    PullIndex(self, alsoPulled: runningElsewhere).mark(from: anchor, in: &isStarted) { $0.pullsIn }
    return units.allSatisfy { unit in node(named: unit.description).map { isStarted[$0] } ?? false }
  }

  private func searchOfAllStarts() -> CycleSearch {
    let pulls = PullIndex(self, alsoPulled: runningElsewhere)
    return search(anchors: startAnchors(pulls), pulls)
  }

  /// The ordering cycles that the start of one unit runs into.
  public func orderingCycles(startedBy unit: Int) -> [OrderingCycle] {
    var search = search(anchors: [unit], PullIndex(self))
    search.run()
    return search.cycles
  }

  /// What a boot of a real host starts although no unit at hand asks for it: the targets that mark a point of the boot
  /// (systemd.special(7), "Special Passive System Units"), and units of systemd that the set's own are ordered with.
  private var runningElsewhere: [(from: Int32, to: Int32)] {
    guard let boot = node(named: "multi-user.target") ?? node(named: "default.target"), nodes[boot].canStart
    else {
      return []
    }
    var found = Set(Self.passiveTargets.compactMap(node(named:)).filter { nodes[$0].state == .stock })
    // Paths and timers start theirs when the boot is over, or never.
    let later = Set(
      edges.lazy.filter { edge in
        edge.kind == .triggers && [.path, .timer].contains(nodes[Int(edge.from)].name.type)
      }.map { Int($0.to) })
    var ordered = Set<Int>()
    for edge in edges where edge.kind.isOrdering && nodes[Int(edge.owner)].unit != nil {
      for end in [Int(edge.from), Int(edge.to)] where nodes[end].state == .stock && nodes[end].unit == nil {
        ordered.insert(end)
      }
    }
    found.formUnion(
      ordered.subtracting(later).filter {
        !Self.isOfOtherBoots(nodes[$0].name) && !Self.onDemand.contains(nodes[$0].name.prefix)
      })
    return found.sorted().map { (Int32(truncatingIfNeeded: boot), Int32(truncatingIfNeeded: $0)) }
  }

  /// What a login, a device, a call on the bus or a connection starts, in a transaction of its own.
  private static let onDemand: Set = [
    "autovt", "graphical-session", "graphical-session-pre", "systemd-backlight", "systemd-coredump",
    "systemd-hostnamed", "systemd-importd", "systemd-localed", "systemd-machined", "systemd-portabled",
    "systemd-rfkill", "systemd-timedated", "user", "user-runtime-dir", "xdg-desktop-autostart",
  ]

  private static let passiveTargets = [
    "cryptsetup-pre.target", "first-boot-complete.target", "getty-pre.target", "local-fs-pre.target",
    "network.target", "network-pre.target", "nss-lookup.target", "nss-user-lookup.target",
    "remote-fs-pre.target", "rpcbind.target", "time-set.target", "time-sync.target", "veritysetup-pre.target",
  ]

  /// Whether a unit of systemd belongs to the end of a boot, to a sleep or to a boot of another kind.
  private static func isOfOtherBoots(_ name: UnitName) -> Bool {
    let words = [
      "shutdown", "umount", "final", "reboot", "poweroff", "halt", "kexec", "exit", "rescue", "emergency",
      "initrd",
      "sleep", "suspend", "hibernate", "update", "debug", "ctrl-alt-del", "sigpwr", "factory-reset",
      "runlevel",
    ]
    let prefix: String = name.prefix
    return words.contains { prefix.utf8.contains(run: $0.utf8) } || name.type == .mount || name.type == .slice
  }

  private func search(anchors: [Int], _ pulls: PullIndex) -> CycleSearch {
    var isIncluded = [Bool](repeating: false, count: nodes.count)
    for anchor in anchors { pulls.mark(from: anchor, in: &isIncluded) { $0.pullsIn } }
    let order = OrderIndex(self, isIncluded: isIncluded)
    return CycleSearch(graph: self, order: order, pulls: pulls, anchors: anchors)
  }

  /// What may be started: the boot's target first, then the set's targets, then its other units.
  private func startAnchors(_ pulls: PullIndex) -> [Int] {
    var anchors: [Int] = []
    for name in ["default.target", "graphical.target", "multi-user.target"] {
      if let node = node(named: name), nodes[node].canStart { anchors.append(node) }
    }
    let templatesInUse = Set(nodes.compactMap { $0.name.isInstance ? $0.unit : nil })
    let own = nodes.indices.filter { index in
      guard let unit = nodes[index].unit, nodes[index].canStart else { return false }
      return !(nodes[index].name.isTemplate && templatesInUse.contains(unit))
    }
    anchors += own.filter { nodes[$0].name.type == .target } + own.filter { nodes[$0].name.type != .target }
    var seen = Set<Int>()
    return anchors.filter { seen.insert($0).inserted }
  }
}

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

private struct CycleSearch {
  /// More cycles in one knot than anyone reads.
  static let limit = 32
  /// Starting points of the search for the shortest cycle in a knot, and the units that all of them
  /// together may walk through, so that a huge one ends.
  static let startLimit = 64
  static let walkLimit = 100_000
  /// Starts that a ring is tried with, one walk through the graph each.
  static let anchorLimit = 64

  let graph: UnitGraph
  let order: OrderIndex
  let pulls: PullIndex
  let anchors: [Int]
  var cycles: [OrderingCycle] = []
  var latent: [OrderingCycle] = []
  /// Whether only cycles with an own dependency count. Several of them may then share the dependencies of a package.
  var isLimitedToOwnUnits: Bool = false
  private var removed = Set<Int64>()

  init(graph: UnitGraph, order: OrderIndex, pulls: PullIndex, anchors: [Int]) {
    self.graph = graph
    self.order = order
    self.pulls = pulls
    self.anchors = anchors
  }

  mutating func run() {
    var roots = Array(graph.nodes.indices)
    for _ in 0..<Self.limit {
      let components = self.components(from: roots)
      if components.isEmpty { return }
      for component in components { takeShortest(of: component) }
      roots = components.flatMap { $0 }.sorted()
    }
  }

  mutating func remove(_ edges: [DependencyEdge]) { removed.formUnion(edges.map(Self.pair)) }

  func components(from roots: [Int]) -> [[Int]] {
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

  private mutating func takeShortest(of component: [Int]) {
    var best: [Int]?
    let members = Set(component)
    for start in component.prefix(max(1, min(Self.startLimit, Self.walkLimit / component.count))) {
      guard let found = shortestCycle(through: start, within: members, shorterThan: best?.count ?? Int.max)
      else { continue }
      best = found
      if found.count == 2 { break }
    }
    guard let best else {
      // No start on a cycle within the limit: nothing more to say of this knot.
      for node in component { removeAll(from: node) }
      return
    }
    let edges = best.map { graph.edges[$0] }
    let written = edges.filter { $0.origin.word == "file" }
    let own = isLimitedToOwnUnits ? graph.ownCauses(among: edges) : []
    remove([own, written].first { !$0.isEmpty } ?? edges)
    if isLimitedToOwnUnits, own.isEmpty { return }
    if let cycle = judge(edges) { cycles.append(cycle) }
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

  /// The starts that bring along the ring's first and second unit, in order of preference.
  private func candidates(for units: [Int]) -> ArraySlice<Int> {
    let pulled = pulls.turned(graph)
    var first = [Bool](repeating: false, count: graph.nodes.count)
    var second = first
    pulled.mark(from: units[0], in: &first) { $0.pullsIn }
    pulled.mark(from: units[units.count - 1], in: &second) { $0.pullsIn }
    return anchors.filter { first[$0] && second[$0] }.prefix(Self.anchorLimit)
  }

  /// Who starts all of them at once, and which of them that start could do without; `nil` when no
  /// single start does, because then the ring is not closed as yet.
  private mutating func judge(_ edges: [DependencyEdge]) -> OrderingCycle? {
    let units = edges.map { Int($0.earlier ?? 0) }
    for anchor in candidates(for: units) {
      var started = [Bool](repeating: false, count: graph.nodes.count)
      pulls.mark(from: anchor, in: &started) { $0.pullsIn }
      guard units.allSatisfy({ started[$0] }) else { continue }
      var matters = [Bool](repeating: false, count: graph.nodes.count)
      pulls.mark(from: anchor, in: &matters) { $0.isMandatory }
      return OrderingCycle(edges: edges, units: units, anchor: anchor, victims: units.filter { !matters[$0] })
    }
    latent.append(OrderingCycle(edges: edges, units: units, anchor: units[0], victims: []))
    return nil
  }
}
