internal import Diagnostics
internal import NodeUnits
internal import SystemdUnits

/// Findings about one node's units, which also hold for other nodes with units of the same shape.
struct LintResult: Sendable {
  private let findings: [Diagnostic]
  private let shape: UnitShape

  /// Fails if a finding may be specific to the node.
  ///
  /// - Parameter nodeWords: The node's name and addresses.
  init?(_ report: Report, on shape: UnitShape, nodeWords: [String]) {
    for finding in report.diagnostics {
      var texts = [finding.message, finding.help ?? ""] + finding.related.map(\.message)
      // A message may quote only a part of a value, so the whole value counts.
      for section in shape.units.flatMap(\.sections) {
        texts += section.directives.filter { $0.namesNode && $0.origin.span == finding.span }.map(\.value)
      }
      let namesNode = texts.contains { text in nodeWords.contains { text.contains($0) } }
      if namesNode || finding.fix != nil { return nil }
    }
    findings = report.diagnostics
    self.shape = shape
  }

  /// Returns the findings at the profile lines of another node, or `nil` if a line has no counterpart there.
  func report(for otherShape: UnitShape) -> Report? {
    var report = Report()
    guard !findings.isEmpty else { return report }
    guard let lines = shape.lines(in: otherShape) else { return nil }
    for var finding in findings {
      if let span = finding.span {
        guard let otherSpan = lines[span] else { return nil }
        finding.span = otherSpan
      }
      for (index, label) in finding.related.enumerated() {
        guard let otherSpan = lines[label.span] else { return nil }
        finding.related[index].span = otherSpan
      }
      report.add(finding)
    }
    return report
  }
}
