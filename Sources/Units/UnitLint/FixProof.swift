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

  private let candidates: [Diagnostic]
  private let targets: [LintTarget]
  private let texts: [SourceID: [UInt8]]
  private let lint: ([LintTarget]) -> Report
  private let known: [Key: Int]
  private let meaning: KeptMeaning
  /// For each target, the units that the candidates edit, as they are before the fixes.
  private let editedUnits: [[LoadedUnit]]
  private let scopes: FixScopes

  init(of candidates: [Diagnostic], in targets: [LintTarget], lint: @escaping ([LintTarget]) -> Report) {
    let before: Report = lint(targets)
    self.candidates = candidates
    self.targets = targets
    self.lint = lint
    texts = targets.askedTexts
    known = Self.counts(before)
    meaning = KeptMeaning(before.diagnostics)
    let editedFiles = Set(candidates.flatMap { $0.fix?.edits ?? [] }.map(\.span.source))
    editedUnits = targets.map { target in
      guard target.entries.contains(where: { editedFiles.contains($0.source) }) else { return [] }
      return UnitSet(entries: target.entries).units.filter { !editedFiles.isDisjoint(with: $0.files) }
    }
    scopes = FixScopes(units: editedUnits.joined())
  }

  private static func counts(_ report: Report) -> [Key: Int] {
    report.diagnostics.reduce(into: [:]) { $0[Key($1), default: 0] += 1 }
  }

  /// Returns the candidates whose fixes may be written, all of them at once.
  func findSafeFixes() -> [Diagnostic] {
    var order: [FixScope] = []
    var groups: [FixScope: [Diagnostic]] = [:]
    for candidate in candidates {
      let scope = scopes.scope(ofFixFor: candidate)
      if groups[scope] == nil { order.append(scope) }
      groups[scope, default: []].append(candidate)
    }
    let searches = order.map { FixSearch(scope: $0, candidates: groups[$0, default: []]) }
    // A fix of a shared file is tried first, so that the fixes of single units are not blamed for its harm.
    let shared = run(searches.filter { $0.scope == .project }, keeping: [])
    return run(searches.filter { $0.scope != .project }, keeping: shared)
  }

  /// Runs the searches side by side, so that the number of trials does not grow with the number of scopes.
  ///
  /// - Returns: The fixes that were already `proved`, and those that the searches accept.
  private func run(_ searches: [FixSearch], keeping proved: [Diagnostic]) -> [Diagnostic] {
    var running = searches
    var accepted = proved
    while !running.allSatisfy(\.isFinished) {
      let trial = LintFixes.apply(proved + running.flatMap(\.trial), to: texts)
      let harmed = findHarm(of: trial)
      if harmed.isEmpty {
        accepted = trial.applied
        for index in running.indices { running[index].acceptBatch() }
      } else if running.count == 1 {
        running[0].rejectBatch()
      } else {
        let suspects = running.indices.filter {
          !running[$0].isFinished && harmed.contains(running[$0].scope)
        }
        // A fix has done harm outside its own scope, so only separate trials can show which one it is.
        guard suspects.count == harmed.count else { return runInHalves(searches, keeping: proved) }
        for index in suspects { running[index].rejectBatch() }
      }
    }
    return accepted
  }

  private func runInHalves(_ searches: [FixSearch], keeping proved: [Diagnostic]) -> [Diagnostic] {
    let middle = searches.count / 2
    return run(Array(searches[middle...]), keeping: run(Array(searches[..<middle]), keeping: proved))
  }

  private func findHarm(of trial: LintFixes.Result) -> Set<FixScope> {
    let fixed = targets.with(trial.texts)
    let changed = findChangedMeanings(in: fixed, editing: Set(trial.texts.keys))
    return changed.isEmpty ? findProblems(in: fixed, after: trial.applied) : changed
  }

  /// Returns the units that systemd would no longer read as their authors meant.
  private func findChangedMeanings(in fixed: [LintTarget], editing files: Set<SourceID>) -> Set<FixScope> {
    var harmed: Set<FixScope> = []
    for (units, target) in zip(editedUnits, fixed) {
      let changed = units.filter { !files.isDisjoint(with: $0.files) }
      guard !changed.isEmpty else { continue }
      let set = UnitSet(entries: target.entries)
      for old in changed {
        let new = set.index(of: old.name.description).map { set.units[$0] }
        if new.map({ meaning.holds(from: old, to: $0) }) != true { harmed.insert(.unit(old.name)) }
      }
    }
    return harmed
  }

  /// Returns the scopes in which the finding of a fix remains, or in which more than advice has appeared.
  private func findProblems(in fixed: [LintTarget], after applied: [Diagnostic]) -> Set<FixScope> {
    let after: Report = lint(fixed)
    let left: [Key: Int] = Self.counts(after)
    let appeared = after.diagnostics.filter { finding in
      (finding.severity > .note || finding.isPath)
        && known[Key(finding), default: 0] < left[Key(finding), default: 0]
    }
    let remaining = applied.filter { left[Key($0), default: 0] >= known[Key($0), default: 1] }
    return Set(appeared.map { scopes.scope(of: $0.span) } + remaining.map(scopes.scope(ofFixFor:)))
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
