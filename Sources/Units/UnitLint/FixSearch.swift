import Diagnostics

/// Bisects the fixes of one scope to find those that do no harm.
struct FixSearch {
  let scope: FixScope
  private var accepted: [Diagnostic] = []
  /// The batches that are still to be tried. The last one is next.
  private var batches: [ArraySlice<Diagnostic>]

  init(scope: FixScope, candidates: [Diagnostic]) {
    self.scope = scope
    batches = [candidates[...]]
  }

  var isFinished: Bool { batches.isEmpty }

  /// The fixes to try next, with those that have been accepted.
  var trial: [Diagnostic] { accepted + (batches.last ?? []) }

  mutating func acceptBatch() { accepted += batches.popLast() ?? [] }

  /// Splits the batch into halves, or drops it if it has only one fix.
  mutating func rejectBatch() {
    guard let batch = batches.popLast(), batch.count > 1 else { return }
    let middle = batch.startIndex + batch.count / 2
    batches += [batch[middle...], batch[..<middle]]
  }
}
