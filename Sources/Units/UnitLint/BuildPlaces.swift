import Diagnostics
import SystemdUnits
import UnitGraphs

/// What can be said of a template before its build. Its filled-in values are not known, and where the build adds or drops
/// lines, neither is what a unit lacks or says twice: single lines are judged then.
struct BuildPlaces {
  private let templates: [SourceID: UnitSource]
  private let rulesOfLines: Set<Code>

  init(_ set: UnitSet, _ rules: [UnitRule]) {
    var templates: [SourceID: UnitSource] = [:]
    for source in set.units.lazy.flatMap(\.fragments).compactMap(\.source)
    where source.isTemplate { templates[source.source] = source }
    self.templates = templates
    rulesOfLines = templates.isEmpty ? [] : Set(rules.lazy.filter(\.check.isOfLines).map(\.rule.code))
  }

  /// The findings that hold whatever the build fills in.
  func certain(_ report: Report) -> Report {
    if templates.isEmpty { return report }
    var certain = Report()
    for finding in report.diagnostics where isCertain(finding) { certain.add(finding) }
    return certain
  }

  private func isCertain(_ finding: Diagnostic) -> Bool {
    guard let span = finding.span, let source = templates[span.source] else { return true }
    if source.isPartial, !rulesOfLines.contains(finding.code) { return false }
    if source.isPartial, Self.rulesOfNeighbours.contains(finding.code.description) { return false }
    guard let value = source.assignment(at: span)?.value else { return true }
    return !TemplateText.hasPlace(value) && !TemplateText.hasPlainPlace(value)
  }

  /// What a line continues or repeats depends on the lines that the build keeps.
  private static let rulesOfNeighbours: Set = ["SY008", "SY010", "SY011", "SY012", "SY016"]
}

extension UnitSource {
  /// The setting that a finding points to.
  func assignment(at span: Span) -> Assignment? {
    assignments.first {
      ($0.keyRange.lowerBound...max($0.keyRange.upperBound, $0.valueRange.upperBound)).contains(
        Int(span.start))
    }
  }
}

extension UnitRule.Check {
  /// Whether a line of a file is enough to judge.
  fileprivate var isOfLines: Bool {
    switch self {
    case .setting, .settings, .values, .command, .file: true
    case .unit, .units, .host: false
    }
  }
}
