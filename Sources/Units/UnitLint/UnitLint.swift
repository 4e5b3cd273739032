public import Diagnostics
public import SystemdUnits
public import UnitGraphs

/// The linter of systemd units. It sees units and nothing of profiles, so it serves anyone's.
public enum UnitLint {
  /// Lints the files of unit folders.
  public static func run(
    _ target: LintTarget, _ settings: LintSettings = LintSettings(), stock: StockKnowledge = .standard
  ) -> Report {
    run(UnitSet(entries: target.entries), asked: target.asked, settings, stock: stock)
  }

  /// Lints what the generator made for one host. Findings point at the lines of profiles that the
  /// settings came from and name the unit.
  public static func run(
    generated units: [UnitFile], _ settings: LintSettings = LintSettings(), stock: StockKnowledge = .standard
  ) -> Report {
    run(UnitSet(generated: units), asked: nil, settings, stock: stock)
  }

  /// Lints a set of units that is loaded already.
  public static func run(
    _ set: UnitSet, asked: Set<SourceID>?, _ settings: LintSettings, stock: StockKnowledge = .standard
  ) -> Report {
    let graph = UnitGraph(set, stock: stock)
    return run(graph, asked: asked, settings, stock: stock)
  }

  /// Lints the units of a graph that is built already.
  public static func run(
    _ graph: UnitGraph, asked: Set<SourceID>?, _ settings: LintSettings, stock: StockKnowledge = .standard
  ) -> Report {
    let context = LintContext(graph, asked: asked, settings, stock: stock)
    var report = Report()
    let active = UnitLintRules.rules.filter { settings.isReported($0.rule.code) }
    let checks = LintChecks(active)
    var seen = Set<SourceID>()
    for unit in context.set.units where context.isAsked(unit) && !unit.isMasked {
      checks.run(unit, context, &seen, &report)
    }
    for check in checks.host { check(context, &report) }
    report = BuildPlaces(context.set, active).certain(report)
    report = SourceDoubts.applied(to: report, context)
    if settings.hasFormerSeverities { report = FormerSeverities.applied(to: report) }
    if settings.refusesIgnoredLines { report = refusingIgnoredLines(report, active) }
    // Last, because a mistake that is ignored explains nothing.
    return Consequences.lowered(in: Suppressions.apply(to: report, context), context)
  }

  /// Files and links that systemd does not read as units although their names say that they are meant to be some.
  public static func unread(of set: UnitSet, stock: StockKnowledge = .standard) -> Report {
    var report = FileNames.unreadFiles(of: set, asked: nil)
    report.merge(LinkRules.danglingLinks(of: set, asked: nil, stock))
    return report
  }

  private static func refusingIgnoredLines(_ report: Report, _ rules: [UnitRule]) -> Report {
    let codes = Set(rules.lazy.filter(\.isLineIgnored).map(\.rule.code))
    var refusing = Report()
    for var finding in report.diagnostics {
      if codes.contains(finding.code) { finding.severity = .error }
      refusing.add(finding)
    }
    return refusing
  }
}
