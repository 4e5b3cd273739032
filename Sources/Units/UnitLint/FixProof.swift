import Diagnostics
import SystemdUnits
import UnitGraphs

/// Tries fixes before anything is written, by reading and linting the units that they make.
struct FixProof {
  /// A finding, wherever its line has moved to.
  private struct Key: Hashable {
    let code: Code
    let source: SourceID?
    let unit: String?
    let message: String

    init(_ finding: Diagnostic) {
      (code, source, unit, message) = (finding.code, finding.span?.source, finding.unit, finding.message)
    }
  }

  private let targets: [LintTarget]
  private let texts: [SourceID: [UInt8]]
  private let lint: ([LintTarget]) -> Report
  private let known: [Key: Int]
  private let meaning: KeptMeaning

  init(_ targets: [LintTarget], lint: @escaping ([LintTarget]) -> Report) {
    let before: Report = lint(targets)
    self.targets = targets
    self.lint = lint
    texts = targets.askedTexts
    known = Self.counts(before)
    meaning = KeptMeaning(before.diagnostics)
  }

  private static func counts(_ report: Report) -> [Key: Int] {
    report.diagnostics.reduce(into: [:]) { $0[Key($1), default: 0] += 1 }
  }

  /// The findings whose fixes may be written, all of them at once. Halves are tried apart where the whole does harm, so
  /// that one bad fix costs few runs.
  func proved(_ candidates: ArraySlice<Diagnostic>, with others: [Diagnostic] = []) -> [Diagnostic] {
    let result: LintFixes.Result = LintFixes.apply(others + candidates, to: texts)
    if keepsMeaning(result.texts), onlyMends(result) { return result.applied }
    guard candidates.count > 1 else { return others }
    let middle: Int = candidates.startIndex + candidates.count / 2
    return proved(candidates[middle...], with: proved(candidates[..<middle], with: others))
  }

  private func keepsMeaning(_ changes: [SourceID: [UInt8]]) -> Bool {
    zip(targets, targets.with(changes)).allSatisfy { old, new in
      guard old.entries.contains(where: { changes[$0.source] != nil }) else { return true }
      return UnitSet(entries: old.entries).units.elementsEqual(UnitSet(entries: new.entries).units) {
        $0.name == $1.name && meaning.holds(from: $0, to: $1)
      }
    }
  }

  /// Whether the findings of the fixes are gone, and nothing but advice has come.
  private func onlyMends(_ result: LintFixes.Result) -> Bool {
    let after: Report = lint(targets.with(result.texts))
    let left: [Key: Int] = Self.counts(after)
    let isWorse: Bool = after.diagnostics.contains { finding in
      (finding.severity > .note || finding.isPath)
        && known[Key(finding), default: 0] < left[Key(finding), default: 0]
    }
    return !isWorse
      && result.applied.map(Key.init).allSatisfy { left[$0, default: 0] < known[$0, default: 1] }
  }
}

extension [LintTarget] {
  /// The files that fixes may change.
  var askedTexts: [SourceID: [UInt8]] {
    var texts: [SourceID: [UInt8]] = [:]
    for target in self {
      for entry in target.entries where target.asked?.contains(entry.source) ?? true {
        if case .file(let bytes) = entry.content { texts[entry.source] = bytes }
      }
    }
    return texts
  }

  func with(_ texts: [SourceID: [UInt8]]) -> [LintTarget] {
    map { target in
      var target: LintTarget = target
      target.entries = target.entries.map { texts[$0.source].map($0.withText) ?? $0 }
      return target
    }
  }
}
