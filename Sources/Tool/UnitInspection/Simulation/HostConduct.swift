internal import BootSimulation
public import Diagnostics
internal import Hardening
internal import SystemdUnits
public import UnitGraphs

/// What `simulate`, `simulate --matrix` and `lint --security` say of a host, by the names of units, so that two versions
/// of the host can be compared.
public struct HostConduct {
  /// Whether a boot starts a unit, from best to worst.
  public enum Start: Comparable, Sendable {
    case always
    /// It depends on how systemd breaks an ordering cycle.
    case sometimes
    case never
    /// systemd does not accept its settings.
    case refused
    /// Podman's generator does not write it.
    case withheld
    /// It requires a unit that is one of these two.
    case deprived
  }

  /// What a failure does to another unit, from best to worst.
  public enum Harm: Comparable, Sendable {
    case restarts, stops, staysDown
  }

  public struct Unit {
    public fileprivate(set) var start = Start.never
    /// Of a service with a file, in tenths.
    public fileprivate(set) var exposure: Int?
    public let span: Span?
    /// Whether the host has the unit's file, and not only drop-ins for it.
    public let hasFile: Bool

    fileprivate init(_ unit: LoadedUnit) {
      span = unit.span
      hasFile = unit.hasFile
    }
  }

  /// That one unit depends on another.
  public struct Tie: Hashable, Sendable {
    public let unit: String
    public let other: String

    public init(_ unit: String, on other: String) { (self.unit, self.other) = (unit, other) }
  }

  /// What a failure does to a unit, and which dependency carries it there.
  public struct Effect {
    public let harm: Harm
    public let tie: Tie
    public let dependency: DependencyKind
  }

  /// The matrix grows with the square of this number.
  public static let mostUnits = 2000

  /// The host's own.
  public private(set) var units: [String: Unit] = [:]
  /// All that a boot starts, also those of systemd and of other packages.
  public private(set) var jobs: Set<String> = []
  /// All that others depend on and that certainly exist: also aliases, instances and the units of systemd.
  public private(set) var present: Set<String> = []
  /// By the unit that fails, then by the unit that it harms.
  public private(set) var failures: [String: [String: Effect]] = [:]
  /// Dependencies other than order, with their lines.
  public private(set) var ties: [Tie: [DependencyKind: Span?]] = [:]
  /// What `simulate` boots into, and after how many milliseconds; `nil` where systemd refuses the start.
  public private(set) var arrival: (target: String, milliseconds: Int)?

  /// `nil` for a host with more than `mostUnits`.
  public init?(_ host: HostUnits) {
    let set = host.set
    guard set.units.count <= Self.mostUnits else { return nil }
    for unit in set.units {
      var facts = Unit(unit)
      if unit.name.type == .service, unit.hasFile, !unit.isMasked, !unit.settings.isEmpty {
        facts.exposure = Exposure.score(of: SecurityTable.file(unit)).tenths
      }
      units[unit.name.description] = facts
    }
    // A boot loads only the units that it reaches.
    takeTies(of: UnitGraph(set, stock: host.stock))
    // Which of these a host boots into is not in its units.
    let further = host.stock.manager == .user ? [] : ["graphical.target", "default.target"]
    for target in [nil] + further {
      var request = SimulateRequest()
      request.target = target
      guard let boot = try? request.answer(for: host, comparedWith: nil).boot else { continue }
      if target == nil, !boot.jobs.nodes.isEmpty { arrival = (boot.timeline.target, boot.timeline.total) }
      takeStarts(of: boot)
      takeFailures(of: boot)
    }
  }

  private mutating func takeTies(of graph: UnitGraph) {
    for edge in graph.edges where !edge.kind.isOrdering {
      let (unit, other) = (graph.nodes[Int(edge.from)].name, graph.nodes[Int(edge.to)].name)
      if ![.assumed, .missing].contains(graph.nodes[Int(edge.to)].state) {
        present.insert(other.description)
      }
      ties[Tie(unit.description, on: other.description), default: [:]]
        .updateValue(graph.span(of: edge), forKey: edge.kind)
    }
  }

  private mutating func takeStarts(of boot: Boot) {
    let ways = boot.outcomes.outcomes.map { $0.failed ? [] : Set(BootJobs(boot.graph, outcome: $0).nodes) }
    let lost = Self.lost(in: boot.graph)
    for (index, node) in boot.graph.nodes.enumerated() {
      guard let own = node.unit else { continue }
      let count = ways.count { $0.contains(index) }
      let start: Start = lost[index] ?? (count == 0 ? .never : count == ways.count ? .always : .sometimes)
      // An instance is known by its template's file.
      var unit = units[node.name.description] ?? Unit(boot.graph.set.units[own])
      unit.start = start > .never ? start : min(unit.start, start)
      units[node.name.description] = unit
    }
  }

  /// The host's own units that cannot be loaded, and those that require one, by node.
  private static func lost(in graph: UnitGraph) -> [Int: Start] {
    var lost: [Int: Start] = [:]
    for (index, node) in graph.nodes.enumerated() where node.unit.map({ graph.set.units[$0].hasFile }) == true
    {
      if node.state == .refused {
        lost[index] = .refused
      } else if node.state == .missing {
        lost[index] = .withheld
      }
    }
    guard !lost.isEmpty else { return lost }
    let needs = Dictionary(
      grouping: graph.edges.filter { [.requires, .requisite, .bindsTo].contains($0.kind) }, by: \.to)
    var open: [Int] = Array(lost.keys)
    while let next = open.popLast() {
      for edge in needs[Int32(next)] ?? [] where lost[Int(edge.from)] == nil {
        lost[Int(edge.from)] = .deprived
        open.append(Int(edge.from))
      }
    }
    return lost
  }

  private mutating func takeFailures(of boot: Boot) {
    let graph = boot.graph
    // A further target that starts nothing of the host's adds nothing.
    let failing = boot.jobs.nodes.map { graph.nodes[$0] }.filter {
      ($0.unit != nil || $0.state == .assumed) && ![.target, .slice, .scope].contains($0.name.type)
    }.map(\.name.description)
    guard jobs.isEmpty || !jobs.isSuperset(of: failing) else { return }
    jobs.formUnion(boot.jobs.names)
    takeTies(of: graph)
    let model = FailureModel(boot.jobs)
    for impact in failing.compactMap(model.impact(of:)) {
      let lists: [(Harm, [FailureImpact.Effect])] = [
        (.restarts, impact.restart), (.stops, impact.stop), (.staysDown, impact.neverStart),
      ]
      for (harm, effects) in lists {
        for effect in effects {
          if let known = failures[impact.unit]?[effect.unit], known.harm >= harm { continue }
          failures[impact.unit, default: [:]][effect.unit] = Effect(
            harm: harm, tie: Tie(effect.unit, on: effect.other), dependency: effect.dependency)
        }
      }
    }
  }
}
