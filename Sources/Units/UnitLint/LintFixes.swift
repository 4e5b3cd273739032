public import Diagnostics

/// Puts the fixes of findings into the texts they are for.
public enum LintFixes {
  /// Texts after the fixes of one run of the linter.
  public struct Result: Sendable {
    /// The texts that changed.
    public let texts: [SourceID: [UInt8]]
    /// The findings whose fixes are in them.
    public let applied: [Diagnostic]
  }

  /// Files once nothing is left to fix.
  public struct Settled: Sendable {
    /// The targets with the new texts.
    public let targets: [LintTarget]
    /// The files that changed, in order.
    public let changed: [SourceID]
    /// How many fixes were applied.
    public let count: Int
  }

  /// One fix may make room for another; no honest unit takes more turns.
  private static let turns = 10

  /// Applies fixes in the order of `findings`. A fix is applied as a whole or not at all: one that reaches
  /// into a text that is not given, or overlaps one applied before, is left for the next run.
  ///
  /// - Parameters:
  ///   - findings: All findings; those about other texts are left out.
  ///   - texts: The texts that may be changed.
  ///   - withUnsafe: Whether fixes that may change what is meant are applied as well.
  public static func apply(
    _ findings: [Diagnostic], to texts: [SourceID: [UInt8]], withUnsafe: Bool = false
  ) -> Result {
    var edits: [SourceID: EditList] = [:]
    var applied: [Diagnostic] = []
    for finding in findings {
      guard let fix = finding.fix, isWanted(fix, withUnsafe), !fix.edits.isEmpty,
        fix.edits.allSatisfy({ edit in
          texts[edit.span.source].map { Int(edit.span.end) <= $0.count } ?? false
        }),
        fix.edits.allSatisfy({ edits[$0.span.source]?.hasRoom(for: $0) ?? true })
      else { continue }
      for edit in fix.edits { edits[edit.span.source, default: EditList()].insert(edit) }
      applied.append(finding)
    }
    var results: [SourceID: [UInt8]] = [:]
    for (source, list) in edits {
      guard let bytes = texts[source] else { continue }
      let result = list.applied(to: bytes)
      if result != bytes { results[source] = result }
    }
    return Result(texts: results, applied: applied)
  }

  /// The findings with a safe fix that is proved: it keeps comments and what systemd accepts, removes its finding, and
  /// brings no warning or error.
  ///
  /// - Parameters:
  ///   - findings: Those to mend.
  ///   - targets: All files of the project. Only those asked about may change.
  ///   - lint: Everything that is found in them, also what the user does not want to see.
  public static func proved(
    _ findings: [Diagnostic], in targets: [LintTarget], lint: @escaping ([LintTarget]) -> Report
  ) -> [Diagnostic] {
    let safe: [Diagnostic] = findings.filter { $0.fix?.applicability == .safe }
    return safe.isEmpty ? [] : FixProof(of: safe, in: targets, lint: lint).findSafeFixes()
  }

  /// Applies the proved fixes of the findings that `wanted` gives, until nothing changes.
  public static func settle(
    _ targets: [LintTarget], wanted: ([LintTarget]) -> [Diagnostic], lint: @escaping ([LintTarget]) -> Report
  ) -> Settled {
    var targets: [LintTarget] = targets
    var changed = Set<SourceID>()
    var count = 0
    for _ in 0..<turns {
      let result = apply(proved(wanted(targets), in: targets, lint: lint), to: targets.askedTexts)
      guard !result.texts.isEmpty else { break }
      count += result.applied.count
      changed.formUnion(result.texts.keys)
      targets = targets.with(result.texts)
    }
    return Settled(targets: targets, changed: changed.sorted(), count: count)
  }

  private static func isWanted(_ fix: Fix, _ withUnsafe: Bool) -> Bool {
    switch fix.applicability {
    case .safe: true
    case .unsafe: withUnsafe
    case .display: false
    }
  }
}

/// Edits of one text that do not overlap, in order of place. Replacements and insertions apart: thousands of
/// lines may well be moved to one place.
private struct EditList {
  private var known = Set<Fix.Edit>()
  private var replacements: [Fix.Edit] = []
  /// Where something is inserted, and what, in the order it was asked for.
  private var places: [UInt32] = []
  private var insertions: [UInt32: [String]] = [:]

  /// Whether the edit overlaps none. Two rules may well ask for the very same one.
  func hasRoom(for edit: Fix.Edit) -> Bool {
    if known.contains(edit) { return true }
    let span = edit.span
    let next = replacements.partitioningIndex { $0.span.end > span.start }
    if next < replacements.count, replacements[next].span.start < span.end { return false }
    if span.start == span.end { return true }
    let inside = places.partitioningIndex { $0 > span.start }
    return inside == places.count || places[inside] >= span.end
  }

  mutating func insert(_ edit: Fix.Edit) {
    guard known.insert(edit).inserted else { return }
    let span = edit.span
    if span.start < span.end {
      return replacements.insert(edit, at: replacements.partitioningIndex { $0.span.start > span.start })
    }
    if insertions[span.start] == nil {
      places.insert(span.start, at: places.partitioningIndex { $0 > span.start })
    }
    insertions[span.start, default: []].append(edit.text)
  }

  /// The text after the edits; what is inserted where a replacement starts stands in front of it.
  func applied(to bytes: [UInt8]) -> [UInt8] {
    var result: [UInt8] = []
    var position = 0
    var next = 0
    func copy(to end: Int) {
      while next < places.count, Int(places[next]) <= end {
        result += bytes[position..<Int(places[next])]
        position = Int(places[next])
        for text in insertions[places[next]] ?? [] { result += text.utf8 }
        next += 1
      }
      result += bytes[position..<end]
      position = end
    }
    for edit in replacements {
      copy(to: Int(edit.span.start))
      result += edit.text.utf8
      position = Int(edit.span.end)
    }
    copy(to: bytes.count)
    return result
  }
}
