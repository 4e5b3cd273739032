import SystemdUnits

/// Units that wait for one another in a ring.
public struct OrderingCycle: Hashable, Sendable {
  /// When systemd runs into a cycle.
  public enum Occasion: Hashable, Sendable {
    /// The boot, or a person, starts the anchor.
    case start
    /// Something other than the boot starts the anchor, such as a login or a request to sleep.
    case event
    /// The manager stops all units at the end, after these starts have added theirs to those of the boot.
    case stop(after: [LaterStart])
  }

  /// The dependencies that close it: each one's later unit is the next one's earlier.
  public let edges: [DependencyEdge]
  /// The units, each before the next, the last before the first.
  public let units: [Int]
  /// The unit whose start brings all of them into one transaction.
  public let anchor: Int
  /// Those whose jobs systemd may delete to break the ring; it takes one of them, at random. Empty
  /// when all are required by the anchor: then the whole start fails.
  public let victims: [Int]
  public let occasion: Occasion

  init(_ ring: Ring, anchor: Int, victims: [Int], occasion: Occasion = .start) {
    (edges, units) = (ring.edges, ring.units)
    (self.anchor, self.victims, self.occasion) = (anchor, victims, occasion)
  }

  /// Whether systemd starts anything at all.
  public var isBreakable: Bool { !victims.isEmpty }

  /// The same cycle where it is known better which jobs may go.
  public func with(victims: [Int]) -> OrderingCycle {
    OrderingCycle(Ring(edges), anchor: anchor, victims: victims, occasion: occasion)
  }
}

extension UnitGraph {
  /// The ordering cycles that a start can run into, shortest first in every knot of them, each with
  /// other lines of files than those before. Takes time linear in the edges for sets without cycles.
  public func orderingCycles() -> [OrderingCycle] { cyclesByStart().started }

  /// The same, and the rings that no single start runs into today: enabling another unit closes them.
  /// A latent ring's anchor is its first unit.
  public func cyclesByStart() -> (started: [OrderingCycle], latent: [OrderingCycle]) {
    searchOfAllStarts().findCycles()
  }

  /// Whether any units are ordered in a ring, even if nothing starts them. This is quicker than finding cycles.
  public var hasRings: Bool { !RingSearch(in: self).unitsInRings.isEmpty }

  /// Returns the cycles that own units cause, as if some ordering dependencies were not there.
  func cyclesThroughOwnUnits(without excluded: [DependencyEdge]) -> [OrderingCycle] {
    searchOfAllStarts().findCycles(without: excluded, limitedToOwnUnits: true).started
  }

  /// Returns whether any own dependency is in a ring, which is quicker than finding the cycles.
  func hasRingThroughOwnUnits(without excluded: [DependencyEdge]) -> Bool {
    let members = Set(RingSearch(in: self, without: excluded).unitsInRings)
    return !members.isEmpty
      && edges.contains {
        $0.kind.isOrdering && isOwn($0) && members.contains(Int($0.from)) && members.contains(Int($0.to))
      }
  }

  /// Returns whether the starts of some units also start all of some others.
  func starts(_ units: [UnitName], with anchors: [UnitName]) -> Bool {
    let isStarted = pullsOfRealHost.marks(from: anchors.compactMap { node(named: $0.description) }) {
      $0.pullsIn
    }
    return units.allSatisfy { unit in node(named: unit.description).map { isStarted[$0] } ?? false }
  }

  private func searchOfAllStarts() -> StartSearch {
    StartSearch(graph: self, pulls: pullsOfRealHost, anchors: startAnchors)
  }

  /// The ordering cycles that the start of one unit runs into.
  public func orderingCycles(startedBy unit: Int) -> [OrderingCycle] {
    StartSearch(graph: self, pulls: PullIndex(self), anchors: [unit]).findCycles().started
  }

  /// Who pulls in whom, with what the boot of a real host starts besides.
  var pullsOfRealHost: PullIndex { PullIndex(self, alsoPulled: runningElsewhere) }

  /// The targets that a boot may start.
  var bootTargets: [Int] {
    ["default.target", "graphical.target", "multi-user.target"].compactMap(node(named:)).filter {
      nodes[$0].canStart
    }
  }

  /// What a boot of a real host starts although no unit at hand asks for it: the targets that mark a point of the boot
  /// (systemd.special(7), "Special Passive System Units"), and units of systemd that the set's own are ordered with.
  private var runningElsewhere: [(from: Int32, to: Int32)] {
    guard let boot = node(named: "multi-user.target") ?? node(named: "default.target"), nodes[boot].canStart
    else {
      return []
    }
    var found = Set(Self.passiveTargets.compactMap(node(named:)).filter { nodes[$0].state == .stock })
    found.formUnion(Self.unitsOfEveryBoot.compactMap(node(named:)).filter { nodes[$0].canStart })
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
        let name = nodes[$0].name
        return !Self.isOfOtherBoots(name) && !Self.onDemand.contains(name.prefix) && !name.isInstance
          && !Self.rareTargets.contains(name.description)
      })
    return found.sorted().map { (Int32(truncatingIfNeeded: boot), Int32(truncatingIfNeeded: $0)) }
  }

  /// What a generator, or systemd's own presets, add to the boot.
  private static let unitsOfEveryBoot: [String] = [
    "getty@tty1.service", "remote-fs.target", "systemd-remount-fs.service",
  ]

  /// The targets that a usual host does not start.
  private static let rareTargets: Set<String> = [
    "cryptsetup-pre.target", "getty-pre.target", "remote-cryptsetup.target", "remote-fs-pre.target",
    "veritysetup-pre.target",
  ]

  /// What a login, a device, a call on the bus or a connection starts, in a transaction of its own.
  static let onDemand: Set<String> = [
    "autovt", "graphical-session", "graphical-session-pre", "systemd-backlight",
    "systemd-coredump",
    "systemd-hostnamed", "systemd-importd", "systemd-localed", "systemd-machined", "systemd-portabled",
    "systemd-rfkill", "systemd-timedated", "user", "user-runtime-dir", "xdg-desktop-autostart",
  ]

  private static let passiveTargets = [
    "first-boot-complete.target", "local-fs-pre.target", "network.target", "network-pre.target",
    "nss-lookup.target", "nss-user-lookup.target", "rpcbind.target", "time-set.target", "time-sync.target",
  ]

  /// Whether a unit of systemd belongs to the end of a boot, to a sleep or to a boot of another kind.
  static func isOfOtherBoots(_ name: UnitName) -> Bool {
    let words = [
      "shutdown", "umount", "final", "reboot", "poweroff", "halt", "kexec", "exit", "rescue", "emergency",
      "initrd",
      "sleep", "suspend", "hibernate", "update", "debug", "ctrl-alt-del", "sigpwr", "factory-reset",
      "runlevel",
    ]
    let prefix: String = name.prefix
    return words.contains { prefix.utf8.contains(run: $0.utf8) } || name.type == .mount || name.type == .slice
  }

  /// The own units that can start. A template counts only if none of its instances stands for it.
  var startableOwnUnits: [Int] {
    let templatesInUse = Set(nodes.compactMap { $0.name.isInstance ? $0.unit : nil })
    return nodes.indices.filter { index in
      guard let unit = nodes[index].unit, nodes[index].canStart else { return false }
      return !(nodes[index].name.isTemplate && templatesInUse.contains(unit))
    }
  }

  /// What may be started: the boot's target first, then the set's targets, then its other units.
  private var startAnchors: [Int] {
    var anchors = bootTargets
    let own = startableOwnUnits
    anchors += own.filter { nodes[$0].name.type == .target } + own.filter { nodes[$0].name.type != .target }
    var seen = Set<Int>()
    return anchors.filter { seen.insert($0).inserted }
  }
}

/// Tells which start brings all units of a ring into one transaction.
private struct StartSearch {
  /// Starts that a ring is tried with, one walk through the graph each.
  static let anchorLimit: Int = 64

  let graph: UnitGraph
  let pulls: PullIndex
  let anchors: [Int]

  /// Returns the cycles that a start runs into, and the rings that none does.
  func findCycles(without excluded: [DependencyEdge] = [], limitedToOwnUnits: Bool = false) -> (
    started: [OrderingCycle], latent: [OrderingCycle]
  ) {
    var isIncluded = [Bool](repeating: false, count: graph.nodes.count)
    for anchor in anchors { pulls.mark(from: anchor, in: &isIncluded) { $0.pullsIn } }
    var search = RingSearch(in: graph, among: isIncluded, without: excluded)
    var (started, latent) = ([OrderingCycle](), [OrderingCycle]())
    for ring in search.findRings(limitedToOwnUnits: limitedToOwnUnits) {
      if let cycle = firstStart(of: ring) {
        started.append(cycle)
      } else {
        latent.append(OrderingCycle(ring, anchor: ring.units[0], victims: []))
      }
    }
    guard let boot = anchors.first, !latent.isEmpty || started.contains(where: { $0.anchor != boot }) else {
      return (started, latent)
    }

    // Each line is in one ring at most, so another ring may have taken the line of a cycle of the boot.
    let ofBoot = started.filter { $0.anchor == boot }
    let known = excluded + ofBoot.flatMap { graph.ownCauses(among: $0.edges) }
    var bootSearch = RingSearch(in: graph, among: pulls.marks(from: [boot]) { $0.pullsIn }, without: known)
    let knownRings = Set(ofBoot.map { Set($0.units) })
    let hidden = bootSearch.findRings(limitedToOwnUnits: limitedToOwnUnits).compactMap(firstStart).filter {
      !knownRings.contains(Set($0.units))
    }
    let causes = Set(hidden.flatMap { graph.ownCauses(among: $0.edges) })
    let isDistinct = { (cycle: OrderingCycle) in causes.isDisjoint(with: graph.ownCauses(among: cycle.edges))
    }
    return (started.filter(isDistinct) + hidden, latent.filter(isDistinct))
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

  /// Returns the cycle of the first start that has all units of a ring, or `nil` if none has.
  private func firstStart(of ring: Ring) -> OrderingCycle? {
    for anchor in candidates(for: ring.units) {
      let started = pulls.marks(from: [anchor]) { $0.pullsIn }
      guard ring.units.allSatisfy({ started[$0] }) else { continue }
      let isRequired = pulls.marks(from: [anchor]) { $0.isMandatory }
      return OrderingCycle(ring, anchor: anchor, victims: ring.units.filter { !isRequired[$0] })
    }
    return nil
  }
}
