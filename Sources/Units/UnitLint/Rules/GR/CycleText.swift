internal import Diagnostics
import SystemdUnits
import UnitGraphs

/// What there is to say of a ring: who is in it, what closes it, what it costs and how to open it.
struct CycleText {
  let names: [String]
  private let cycle: OrderingCycle
  private let context: LintContext

  init(_ cycle: OrderingCycle, _ context: LintContext) {
    self.cycle = cycle
    self.context = context
    names = cycle.units.map { context.graph.nodes[$0].name.description }
  }

  var ring: String { (names + [names[0]]).joined(separator: " -> ") }

  /// Whether the ring goes through a target of the early boot, which default dependencies point at.
  var isEarly: Bool {
    names.contains {
      [
        "sysinit.target", "basic.target", "local-fs.target", "local-fs-pre.target", "sockets.target",
        "swap.target",
      ].contains($0)
    }
  }

  /// Whether it goes through the network.
  var hasNetwork: Bool {
    names.contains { ["network-pre.target", "network.target", "network-online.target"].contains($0) }
  }

  var hasStandardEdge: Bool { cycle.edges.contains { isStandard($0) } }

  /// A target's order after what it wants is one that nobody wrote for this unit.
  var hasImpliedEdge: Bool {
    cycle.edges.contains { $0.origin.word == "implicit" || ($0.origin == .standard && !isStandard($0)) }
  }

  private func isStandard(_ edge: DependencyEdge) -> Bool {
    edge.origin == .standard
      && !(edge.kind == .after && context.graph.nodes[Int(edge.from)].name.type == .target)
  }

  /// Whether two of the units exclude each other, so that no start has both; so do shutdown and the rest.
  var isExclusive: Bool {
    let members = Set(cycle.units)
    let last = ["shutdown.target", "umount.target", "final.target", "initrd.target", "rescue.target"]
    return names.contains { last.contains($0) || $0.hasPrefix("initrd-") }
      || cycle.units.contains { unit in
        context.index.dependencies(of: unit).contains {
          $0.kind == .conflicts && members.contains(Int($0.to))
        }
      }
  }

  // MARK: What it costs

  var effect: String {
    let anchor = context.graph.nodes[cycle.anchor].name
    guard cycle.isBreakable else { return "all of them are required, so starting \(anchor) fails" }
    return "to start \(anchor), \(skippedStart)"
  }

  /// Names the units whose start systemd may drop to break the cycle.
  var skippedStart: String {
    let victims = cycle.victims.sorted { context.graph.nodes[$0].name < context.graph.nodes[$1].name }
    let list = victims.map(describe).joined(separator: ", ")
    return "systemd skips \(victims.count == 1 ? "" : "one of: ")\(list)"
  }

  /// A unit that may be left out, and those that fall with it.
  private func describe(_ victim: Int) -> String {
    let name = context.graph.nodes[victim].name.description
    if ["sysinit.target", "basic.target"].contains(name) { return name + " (and with it most of the boot)" }
    let fallen = fallenWith(victim)
    guard !fallen.isEmpty else { return name }
    return name + " (and " + fallen.abridged() + ")"
  }

  /// Those that require a unit, directly or by way of others, in order of name.
  private func fallenWith(_ victim: Int) -> [String] {
    var seen = Set([victim])
    var open = [victim]
    while let node = open.popLast(), seen.count < 1000 {
      for edge in context.index.dependants(on: node) where edge.kind.isMandatory {
        if seen.insert(Int(edge.from)).inserted { open.append(Int(edge.from)) }
      }
    }
    seen.remove(victim)
    return seen.map { context.graph.nodes[$0].name.description }.sorted()
  }

  // MARK: How to open it

  /// One of these is enough: a written line to take out, or a default to switch off.
  var help: String {
    var ways: [String] = []
    if hasNetwork, let mount = localMount {
      ways.append("add _netdev to the options of \(mount), so that the local file systems do not wait for it")
    }
    if isEarly, hasNetwork, let early = earlyUnit {
      ways.append("start \(early) later: it cannot both finish in the early boot and wait for the network")
    }
    for edge in cycle.edges where edge.origin.word == "file" && isOwn(edge) {
      guard let table = table(of: edge) else {
        ways.append(removal(of: edge))
        continue
      }
      ways += [change(of: edge, in: table)].compactMap(\.self)
    }
    for edge in cycle.edges
    where edge.origin.word == "implicit" && isOwn(edge) && table(of: edge) == .crypttab {
      guard context.graph.nodes[Int(edge.to)].name.type == .mount else { continue }
      ways.append(
        "keep the key and the image of \(context.name(of: edge.owner)) outside \(context.name(of: edge.to))")
    }
    for edge in cycle.edges where isStandard(edge) && isOwn(edge) {
      let owner = context.graph.nodes[Int(edge.owner)].name
      if let table = table(of: edge) {
        ways += [release(from: edge, in: table)].compactMap(\.self)
        continue
      }
      let purpose =
        cycle.occasion == .start
        ? " to make it an early-boot unit" : ", with Conflicts=shutdown.target and Before=shutdown.target"
      ways.append("set DefaultDependencies=no in \(owner)\(purpose)")
    }
    var seen = Set<String>()
    let different = ways.filter { seen.insert($0).inserted }
    return different.prefix(6).joined(separator: "; or ")
  }

  /// Returns whether the user can change a dependency. Those of the units that systemd ships are nobody's to change.
  private func isOwn(_ edge: DependencyEdge) -> Bool {
    context.graph.unit(of: edge) != nil && edge.origin != .file(-1)
      && context.settings.definitions?.mayBeOwn(edge, in: context.graph) != false
  }

  /// Returns the table from whose line a dependency comes.
  private func table(of edge: DependencyEdge) -> MountTable? {
    let span = context.graph.span(of: edge) ?? context.graph.unit(of: edge)?.span
    return span.flatMap { context.set.tables[$0.source]?.kind }
  }

  /// Returns how to take a dependency out of a table, or `nil` if its line cannot do without it.
  private func change(of edge: DependencyEdge, in table: MountTable) -> String? {
    guard let option = context.graph.span(of: edge).flatMap(context.set.option(at:)) else {
      return release(from: edge, in: table)
    }
    return "remove \(option) from the options of \(context.name(of: edge.owner)) in \(table.fileName)"
  }

  /// Returns how to keep a target from waiting for the unit of a line, or `nil` if the dependency is not of that kind.
  private func release(from edge: DependencyEdge, in table: MountTable) -> String? {
    guard edge.kind == .before else { return nil }
    let owner = context.graph.nodes[Int(edge.owner)].name
    let options = "the options of \(owner) in \(table.fileName)"
    if owner.type == .swap, context.name(of: edge.to) == "swap.target" {
      return "move \(owner) to a disk that needs no service of the later boot"
    }
    let targets = ["cryptsetup.target", "local-fs.target", "remote-cryptsetup.target", "remote-fs.target"]
    guard targets.contains(context.name(of: edge.to)), owner.type == .mount || table == .crypttab else {
      return nil
    }
    return "add nofail to \(options)"
  }

  private func removal(of edge: DependencyEdge) -> String {
    let (from, to) = (
      context.graph.nodes[Int(edge.from)].name, context.graph.nodes[Int(edge.to)].name
    )
    switch edge.origin {
    case .link(let index): return "delete the link \(context.set.links[Int(index)].path)"
    case .install: return "remove \(from) from [Install] in \(to)"
    default:
      // The graph gives a template's own name to the instances that it depends on.
      let written = from.isTemplate && to.instance == from.prefix ? to.template ?? to : to
      return "remove \(edge.kind.rawValue)=\(written) from \(from)"
    }
  }

  /// A mount that comes before local-fs.target by default.
  private var localMount: UnitName? {
    let edge = cycle.edges.first {
      ($0.origin == .standard || table(of: $0) != nil) && context.name(of: $0.to) == "local-fs.target"
    }
    return edge.map { context.graph.nodes[Int($0.from)].name }.flatMap { $0.type == .mount ? $0 : nil }
  }

  /// The unit that is to be done before a target of the early boot.
  private var earlyUnit: String? {
    let targets = ["sysinit.target", "basic.target", "local-fs.target", "sockets.target", "swap.target"]
    return cycle.edges.first { edge in
      guard let later = edge.later, edge.origin.word == "file", edge.origin != .file(-1),
        table(of: edge) == nil
      else { return false }
      return targets.contains(context.graph.nodes[Int(later)].name.description)
    }.flatMap(\.earlier).map { context.graph.nodes[Int($0)].name.description }
  }
}
