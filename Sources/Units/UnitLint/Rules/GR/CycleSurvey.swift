internal import Diagnostics
internal import SystemdUnits
internal import UnitGraphs

/// The ordering cycles of a graph, sorted by what must be assumed for them to occur.
struct CycleSurvey: Sendable {
  /// A cycle that occurs only on a running host.
  struct LaterCycle: Sendable {
    let cycle: OrderingCycle
    /// The context of the graph to which the cycle's numbers refer.
    let context: LintContext
    /// The other packages that it needs, if any.
    var packages: PackageCycle?
  }

  /// A cycle through other packages, with the context of its own graph.
  typealias CycleWithPackages = (found: PackageCycle, context: LintContext)

  /// The cycles that the boot, or the start of an own unit, runs into.
  private(set) var started: [OrderingCycle] = []
  /// The rings that no single start runs into.
  private(set) var latent: [OrderingCycle] = []
  /// The cycles that such a start has only with other packages.
  private(set) var withPackages: [CycleWithPackages] = []
  /// The cycles of shutdowns, sleeps and sessions whose lines cause none of the above.
  private(set) var later: [LaterCycle] = []
  /// The lines that cause the cycles in `later`.
  private var laterCauses: Set<Cause> = []

  /// Identifies an ordering dependency in any graph of the same files.
  private enum Cause: Hashable {
    case line(Span, naming: UnitName)
    case withoutLine(UnitName, UnitName)
  }

  /// Creates the survey of a graph that only serves to describe a cycle.
  init() {}

  init(of graph: UnitGraph, asked: Set<SourceID>?, settings: LintSettings, stock: StockKnowledge) {
    let makeContext = { LintContext($0, asked: asked, settings, stock: $1) }
    if graph.hasRings { (started, latent) = graph.cyclesByStart() }
    let known = started.filter { !Self.spansLogin($0, in: graph, manager: stock.manager) }
    let causes = known.flatMap { graph.ownCauses(among: $0.edges) }
    var candidates = Self.findLaterCycles(in: graph, stock: stock, without: causes, makeContext: makeContext)
    if stock.manager == .system, stock.isOpen {
      candidates = Self.findSessionCycles(besides: graph, makeContext: makeContext) + candidates
    }
    if let search = PackageCycleSearch(
      graph, stock: stock, hostPackages: settings.hostPackages, without: causes), !graph.set.seemsOfUsers
    {
      withPackages = Self.pair(search.findCycles()) { makeContext($0, stock) }.filter {
        OrderingCycleRules.canOccur($0.found.cycle, in: $0.context)
      }
      candidates += Self.pair(search.findLaterCycles()) { makeContext($0, stock) }.map {
        LaterCycle(cycle: $0.found.cycle, context: $0.context, packages: $0.found)
      }
    }
    let reported = Set(
      known.flatMap { Self.causes(of: $0, in: graph) }
        + withPackages.flatMap { Self.causes(of: $0.found.cycle, in: $0.found.graph) })
    for candidate in candidates where OrderingCycleRules.fitsHost(candidate.cycle, in: candidate.context) {
      let own = Self.causes(of: candidate.cycle, in: candidate.context.graph)
      guard reported.isDisjoint(with: own), laterCauses.isDisjoint(with: own) else { continue }
      laterCauses.formUnion(own)
      later.append(candidate)
    }
  }

  /// Returns whether the lines of a cycle also cause one on a running host.
  func occursLater(_ cycle: OrderingCycle, in graph: UnitGraph) -> Bool {
    !laterCauses.isDisjoint(with: Self.causes(of: cycle, in: graph))
  }

  /// Returns whether a cycle joins the start of a user's manager with the graphical session, which begins after it.
  static func spansLogin(_ cycle: OrderingCycle, in graph: UnitGraph, manager: StockKnowledge.Manager) -> Bool
  {
    guard manager == .user, let session = graph.node(named: "graphical-session.target"),
      cycle.units.contains(session), graph.node(named: "basic.target").map(cycle.units.contains) == true
    else { return false }
    return !GraphIndex(graph).isStartedAtBoot(session)
  }

  private static func findLaterCycles(
    in graph: UnitGraph, stock: StockKnowledge, without causes: [DependencyEdge],
    makeContext: (UnitGraph, StockKnowledge) -> LintContext
  ) -> [LaterCycle] {
    let extended = graph.addingDependenciesOnInstances(stock: stock)
    guard extended.hasRings else { return [] }
    let cycles = LaterCycleSearch(extended, stock: stock).findCycles(without: causes)
    guard !cycles.isEmpty else { return [] }
    let context = makeContext(extended, stock)
    return cycles.map { LaterCycle(cycle: $0, context: context) }
  }

  /// Finds the cycles of a graphical session among units that are linted as the system's, because their place does not tell.
  private static func findSessionCycles(
    besides graph: UnitGraph, makeContext: (UnitGraph, StockKnowledge) -> LintContext
  ) -> [LaterCycle] {
    let targets = LaterCycleSearch.sessionTargets
    guard targets.contains(where: { graph.node(named: $0) != nil }) else { return [] }
    let stock = StockKnowledge.user.amongOthers
    let userGraph = UnitGraph(graph.set, stock: stock)
    let cycles = findLaterCycles(in: userGraph, stock: stock, without: [], makeContext: makeContext)
    return cycles.filter { found in
      let units = found.cycle.units + [found.cycle.anchor]
      return units.contains { targets.contains(found.context.name(of: Int32($0))) }
    }
  }

  /// Pairs cycles with contexts. Consecutive cycles of the same graph share one.
  private static func pair(_ cycles: [PackageCycle], makeContext: (UnitGraph) -> LintContext)
    -> [CycleWithPackages]
  {
    cycles.reduce(into: []) { pairs, cycle in
      let shared = pairs.last.flatMap { $0.found.graph.edges == cycle.graph.edges ? $0.context : nil }
      pairs.append((cycle, shared ?? makeContext(cycle.graph)))
    }
  }

  private static func causes(of cycle: OrderingCycle, in graph: UnitGraph) -> [Cause] {
    graph.ownCauses(among: cycle.edges).map { edge in
      // All instances of a template share its lines.
      let (from, to) = (graph.nodes[Int(edge.from)].name, graph.nodes[Int(edge.to)].name)
      return graph.span(of: edge).map { .line($0, naming: to.template ?? to) } ?? .withoutLine(from, to)
    }
  }
}
