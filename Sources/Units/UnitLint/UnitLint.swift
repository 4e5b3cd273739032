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
    let cycles =
      settings.judgesOnlyLines
      ? CycleSurvey() : CycleSurvey(of: graph, asked: asked, settings: settings, stock: stock)
    let context = LintContext(graph, asked: asked, settings, stock: stock, cycles: cycles)
    var report = Report()
    let checks = LintChecks.running(in: context)
    var seen = Set<SourceID>()
    for unit in context.set.units where context.isAsked(unit) && !unit.isMasked {
      checks.run(unit, context, &seen, &report)
    }
    for check in checks.host { check(context, &report) }
    return Verdicts.of(report, context)
  }

  /// Files and links that systemd does not read as units although their names say that they are meant to be some.
  public static func unread(of set: UnitSet, stock: StockKnowledge = .standard) -> Report {
    var report = FileNames.unreadFiles(of: set, asked: nil)
    report.merge(LinkRules.danglingLinks(of: set, asked: nil, stock))
    return report
  }
}
