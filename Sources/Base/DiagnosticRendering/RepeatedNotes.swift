import Diagnostics

/// Notes that give the same advice in several places. People read it once, so that it buries no error.
struct RepeatedNotes {
  private struct Advice: Hashable {
    let code: Code
    let message: String
  }

  /// By the index of the first.
  private var later: [Int: [Span]] = [:]
  private var repetitions: Set<Int> = []

  init(in findings: [Diagnostic]) {
    var first: [Advice: Int] = [:]
    for (index, finding) in findings.enumerated() where finding.severity == .note && finding.node == nil {
      guard let span = finding.span else { continue }
      let advice = Advice(
        code: finding.code,
        message: finding.unit.map { finding.message.replacing($0, with: "") } ?? finding.message)
      guard let known = first[advice] else {
        first[advice] = index
        continue
      }
      later[known, default: []].append(span)
      repetitions.insert(index)
    }
  }

  func isRepetition(_ index: Int) -> Bool { repetitions.contains(index) }

  func others(of index: Int) -> [Span] { later[index] ?? [] }
}
