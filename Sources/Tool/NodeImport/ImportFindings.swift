public import Diagnostics
internal import Profiles

/// What an import has found, and the texts that this points into.
public struct ImportFindings {
  public internal(set) var report: Report = Report()
  public internal(set) var registry: SourceRegistry = SourceRegistry()
  /// Those that are not files.
  public internal(set) var texts: [SourceID: [UInt8]] = [:]

  public init() {}

  /// Adds a text whose lines are never shown, as they may have a password.
  mutating func register(_ path: String, _ text: [UInt8] = []) -> SourceID {
    let source: SourceID = registry.register(path)
    registry.withheld.insert(source)
    texts[source] = text
    return source
  }

  /// Adds the errors and warnings of `check`, each at the cell or the machine that has caused it.
  mutating func add(_ found: Report, in changes: [SourceID: NodeChange]) {
    for var finding in found.diagnostics where finding.severity != .note {
      let spans: [Span] = [finding.span].compactMap { $0 } + finding.related.map(\.span)
      for change in spans.compactMap({ changes[$0.source] }) {
        finding.message = change.concealing(finding.message)
        (finding.help, finding.fix) = (finding.help.map(change.concealing), nil)
      }
      let source: (Span) -> ValueSource? = { changes[$0.source]?.source(of: $0) }
      finding.related = finding.related.compactMap { (label: Label) -> Label? in
        guard let other = source(label.span) else { return label }
        return other.span.map { Label(label.message, at: $0) }
      }
      if let own = finding.span.flatMap(source) {
        (finding.message, finding.span) = ("\(own): \(finding.message)", own.span)
        if finding.code == ProfileRules.missingKey.code {
          finding.help = finding.help.map { $0 + "; what all nodes share belongs into `defaults` or a role" }
        }
      } else if let cause = spans.compactMap(source).first {
        finding.message += ", from \(cause)"
      }
      report.add(finding)
    }
  }
}
