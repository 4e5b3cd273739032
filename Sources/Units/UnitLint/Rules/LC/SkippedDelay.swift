import Diagnostics
import SystemdUnits
import UnitGraphs

/// LC034
enum SkippedDelay {
  static let rule: Rule = Rule(
    "LC034", "restart-delay-skipped", .warning,
    finds: "A restarting service that wants a unit which requires it.",
    why: """
      When the service's start fails, systemd starts the wanted unit, which asks for the service again. systemd 257 \
      takes that for a request to skip RestartSec=, so the service restarts many times a second, or reaches its start \
      limit at once. A target in between avoids this with every version, if the service is ordered after it and it never \
      becomes active. So does RestartMode=direct, but then all that is ordered after the service waits while it fails.
      """,
    example: wanting + "Type=notify", instead: FailedRequirements.throughTarget,
    ignoreWhen: "The units only run with a systemd as old as Debian 12's, which keeps the delay.")

  private static let wanting: String =
    FailedRequirements.dependant
    + "# db.service\n[Unit]\nWants=app.service\n[Service]\nExecStart=/bin/db\nRestart=always\n"

  static let unitRule: UnitRule = UnitRule(
    rule,
    .unit { item, report in
      guard item.restarts, let own = item.node, item.unit.value(.restartMode) != "direct" else { return }
      let edges: [DependencyEdge] = item.dependencies
      let earlier: Set<Int32> = Set(edges.filter { $0.kind == .after }.map(\.to))
      let wanted: [DependencyEdge] = edges.filter {
        $0.kind.pullsIn && $0.kind != .requisite && !earlier.contains($0.to) && Int($0.to) != own
      }
      guard !wanted.isEmpty else { return }
      let down: Set<Int32> = downAlong(with: item, own)
      guard
        let edge = wanted.first(where: {
          down.contains($0.to) && item.context.index.isOrdered(own, before: Int($0.to))
        })
      else { return }
      var line: Int? = item.unit.index(of: .restart)
      if case .file(let setting) = edge.origin, setting >= 0 { line = Int(setting) }
      let name: String = item.context.name(of: edge.to)
      report.add(
        item.finding(
          rule,
          "after a failed start \(name) asks for this unit again, so systemd 257 restarts it without delay",
          at: line, help: "want \(name) through a target, as `imagegen explain LC034` shows"))
    })

  /// The units that require a service, and do not run while it waits for its restart.
  private static func downAlong(with item: UnitCase, _ own: Int) -> Set<Int32> {
    let canFailToStart: Bool =
      item.waitsAtStart || item.unit.value(.type) == "exec" || item.unit.has(.environmentFile)
    var (found, open): (Set<Int32>, [Int]) = ([], [own])
    while found.count < LintChecks.maximum, let next = open.popLast() {
      for edge in item.context.index.dependants(on: next)
      where edge.kind == .bindsTo || edge.kind == .requires && (canFailToStart || next != own) {
        if found.insert(edge.from).inserted { open.append(Int(edge.from)) }
      }
    }
    return found
  }
}
