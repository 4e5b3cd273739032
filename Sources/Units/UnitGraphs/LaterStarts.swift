internal import SystemdUnits

/// A start that happens on a running host, after its boot.
public struct LaterStart: Hashable, Sendable {
  public enum Cause: Hashable, Sendable {
    /// The unit belongs to systemd, to another package or to a device, and pulls in an own unit.
    case event
    /// Another unit triggers it, or has it as its handler.
    case trigger(Int)
    /// A client calls its name on the bus.
    case bus
    /// No file shows what starts it, so a person or a program must.
    case request
  }

  public let unit: Int
  public let cause: Cause
}

/// The units that can be active on a running host, each with the start that is most likely to make it so.
struct LaterStarts {
  /// For each node, whether the boot starts it.
  let isStartedAtBoot: [Bool]
  /// For each node, whether the boot or a later start does.
  private(set) var isStarted: [Bool]
  private var startsByUnit: [Int: LaterStart] = [:]
  private let graph: UnitGraph
  private let dependencies: EdgeIndex

  init(in graph: UnitGraph, dependencies: EdgeIndex, stock: StockKnowledge) {
    self.graph = graph
    self.dependencies = dependencies
    let pulls = graph.pullsOfRealHost
    isStartedAtBoot = pulls.marks(from: graph.bootTargets) { $0.pullsIn }
    isStarted = isStartedAtBoot
    let otherTargets = graph.nodes.indices.filter { graph.isTargetOfOtherBoots($0) }
    let isOfOtherBoots = pulls.marks(from: otherTargets) { $0.pullsIn }
    let loaded = graph.startableOwnUnits.filter { graph.nodes[$0].state == .loaded && !isOfOtherBoots[$0] }
    let onBus = loaded.filter { graph.nodes[$0].unit.map { graph.set.units[$0].has(.busName) } == true }

    add(graph.nodes.indices.filter { isStartedAtBoot[$0] }.flatMap(triggers(of:)))
    add(graph.events(stock: stock).map { LaterStart(unit: $0, cause: .event) })
    add(onBus.map { LaterStart(unit: $0, cause: .bus) })
    var isPulledIn = [Bool](repeating: false, count: graph.nodes.count)
    for edge in graph.edges where edge.kind.pullsIn || edge.kind == .triggers {
      isPulledIn[Int(edge.to)] = true
    }
    // A whole system shows what is switched off, such as the target of a package with all its units.
    let requested =
      stock.isOpen
      ? loaded.filter { !isPulledIn[$0] } + loaded.filter { isPulledIn[$0] }
      : loaded.filter { !isPulledIn[$0] && graph.nodes[$0].name.type != .target }
    add(requested.map { LaterStart(unit: $0, cause: .request) })
  }

  /// Returns the starts that some units need besides the boot, including those of their triggers.
  func starts(of units: [Int]) -> [LaterStart] {
    var starts: [LaterStart] = []
    var seen = Set<LaterStart>()
    for unit in units {
      var chain: [LaterStart] = []
      var next = startsByUnit[unit]
      while let start = next, seen.insert(start).inserted {
        chain.append(start)
        next = if case .trigger(let trigger) = start.cause { startsByUnit[trigger] } else { nil }
      }
      starts += chain.reversed()
    }
    return starts
  }

  /// Records some starts, and those that their units trigger in turn. The first start of a unit counts.
  private mutating func add(_ starts: [LaterStart]) {
    var queue = starts[...]
    while let start = queue.popFirst() {
      var open = [start.unit]
      while let unit = open.popLast() {
        guard !isStarted[unit], graph.nodes[unit].canStart else { continue }
        isStarted[unit] = true
        startsByUnit[unit] = start
        open += dependencies[unit].filter(\.kind.pullsIn).map { Int($0.to) }
        queue += triggers(of: unit)
      }
    }
  }

  private func triggers(of unit: Int) -> [LaterStart] {
    dependencies[unit].filter { [.triggers, .onFailure, .onSuccess].contains($0.kind) }.map {
      LaterStart(unit: Int($0.to), cause: .trigger(unit))
    }
  }
}

extension UnitGraph {
  /// Returns the units of systemd, other packages and devices that a running host starts, and that pull in own units or
  /// are ordered with them.
  func events(stock: StockKnowledge) -> [Int] {
    let pulling = edges.filter { $0.kind.pullsIn && isOwn($0) }.map { Int($0.from) }
    let ordered = edges.filter { $0.kind.isOrdering && isWrittenInOwnUnit($0) }.map { Int($0.to) }
    let onDemand = Set(ordered).filter {
      stock.has(nodes[$0].name) && Self.onDemand.contains(nodes[$0].name.prefix)
    }
    return (Set(pulling).sorted() + onDemand.subtracting(pulling).sorted()).filter { unit in
      nodes[unit].canStart && !isTargetOfOtherBoots(unit)
        && (nodes[unit].state != .loaded || stock.has(nodes[unit].name))
    }
  }

  /// Returns whether a unit is a target of a shutdown, a sleep or another kind of boot.
  fileprivate func isTargetOfOtherBoots(_ unit: Int) -> Bool {
    let name = nodes[unit].name
    return name.type == .target && Self.isOfOtherBoots(name)
      && (nodes[unit].state != .loaded || StockKnowledge.standard.has(name))
  }
}
