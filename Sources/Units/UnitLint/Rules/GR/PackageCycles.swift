internal import Diagnostics
internal import SystemdUnits
internal import UnitGraphs

extension LintContext {
  /// Finds the ordering cycles that other packages close, each with a context that has their units.
  static func findPackageCycles(
    in graph: UnitGraph, besides knownCycles: [OrderingCycle], asked: Set<SourceID>?, settings: LintSettings,
    stock: StockKnowledge
  ) -> [(found: PackageCycle, context: LintContext)] {
    let cycles = PackageCycleSearch(graph, stock: stock, knownCycles: knownCycles).findCycles()
    guard !cycles.isEmpty, !graph.set.seemsOfUsers else { return [] }
    var extendedStock = stock
    extendedStock.packageAssumption = .none
    var results: [(found: PackageCycle, context: LintContext)] = []
    for cycle in cycles {
      let shared = results.last.flatMap { $0.found.graph.edges == cycle.graph.edges ? $0.context : nil }
      let context = shared ?? LintContext(cycle.graph, asked: asked, settings, stock: extendedStock)
      if OrderingCycleRules.canOccur(cycle.cycle, in: context) { results.append((cycle, context)) }
    }
    return results
  }
}

extension PackageCycle {
  /// Turns the finding for the cycle into a warning that says what it assumes.
  func warning(from finding: Diagnostic) -> Diagnostic {
    var warning = finding
    warning.severity = .warning
    warning.message += "; this assumes " + assumption
    if !alternatives.isEmpty {
      warning.message +=
        ", and there is a cycle with \(alternatives.map(Self.list).joined(separator: " or ")) too"
    }
    let isGenerated = cycle.edges.contains { graph.unit(of: $0)?.isGenerated == true }
    let exception =
      isGenerated
      ? "add to .imagegen.yaml: lint: {ignore: [\(finding.code)]}"
      : "write `# imagegen: ignore[\(finding.code)]` above this line"
    let fixes = (laterStarts + [finding.help ?? ""]).filter { !$0.isEmpty }
    warning.help = (fixes + ["if the assumption holds on none of your hosts, " + exception]).joined(
      separator: "; or ")
    return warning
  }

  private var assumption: String {
    let known = packages.filter { !$0.isUnknown }
    let host = known.isEmpty ? [] : ["a host with \(Self.list(known)), as in Debian \(release)"]
    let services = packages.compactMap(\.guess).map { "that " + $0 }
    return (host + services).joined(separator: " and ")
  }

  private static func list(_ packages: [SystemPackage]) -> String {
    packages.map(\.name).joined(separator: " and ")
  }

  /// Advice for the own units that multi-user.target waits for only by default, and that nothing else waits for.
  private var laterStarts: [String] {
    cycle.edges.compactMap { edge in
      let target = graph.nodes[Int(edge.from)].name
      let unit = graph.nodes[Int(edge.to)]
      guard edge.origin == .standard, edge.kind == .after, target.description == "multi-user.target",
        unit.unit != nil, !graph.edges.contains(where: { $0.earlier == edge.to && $0.origin != .standard })
      else { return nil }
      return "add After=\(target) to \(unit.name)"
    }
  }
}
