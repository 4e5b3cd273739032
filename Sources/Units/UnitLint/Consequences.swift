import Diagnostics
import SystemdUnits
import UnitGraphs

/// In a project, one mistake is one warning. A trailing comment or a curly quote spoils the rest of its value, and the
/// warnings about that rest become notes.
enum Consequences {
  private static let causes: Set = [Code("SY006"), Code("SY029")]
  private static let effects: Set = [Code("EN003"), Code("EN004"), Code("SY013"), Code("SY014")]

  static func lowered(in report: Report, _ context: LintContext) -> Report {
    let found = report.diagnostics.compactMap {
      $0.severity > .note && causes.contains($0.code) ? $0.span : nil
    }
    guard !found.isEmpty, context.stock.isPart, !context.settings.hasFormerSeverities else { return report }
    var files: [SourceID: UnitSource] = [:]
    for unit in context.set.units {
      for case let file? in unit.fragments.map(\.source) { files[file.source] = file }
    }
    func line(of span: Span) -> Span? {
      files[span.source].flatMap { file in file.assignment(at: span).map { file.span($0.keyRange) } }
    }
    let firstCause = Dictionary(
      found.compactMap { span in line(of: span).map { ($0, span.start) } }, uniquingKeysWith: min)
    var lowered = Report()
    for var finding in report.diagnostics {
      if finding.severity == .warning, effects.contains(finding.code), let span = finding.span,
        let cause = line(of: span).flatMap({ firstCause[$0] }), cause < span.end
      {
        finding.severity = .note
      }
      lowered.add(finding)
    }
    return lowered
  }
}
