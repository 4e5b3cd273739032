/// Finds the elements of a list that a test needs, with few runs of that test.
enum MinimalSubset {
  /// Returns a subset that passes the test, and fails without any one of its elements. It prefers earlier elements.
  ///
  /// A binary search finds the shortest beginning of the list that passes. Its last element is needed, and the search is
  /// repeated with the elements before it. So k needed elements among n take about k · log₂ n runs.
  ///
  /// - Parameters:
  ///   - candidates: The list, which must pass as a whole.
  ///   - passes: The test. It gets elements in the order of the list, and never the same ones twice.
  static nonisolated(nonsending) func find<Element: Hashable, Failure>(
    in candidates: [Element], passes: nonisolated(nonsending) ([Element]) async throws(Failure) -> Bool
  ) async throws(Failure) -> [Element] {
    var results = [candidates: true]
    nonisolated(nonsending) func test(_ subset: [Element]) async throws(Failure) -> Bool {
      if let known = results[subset] { return known }
      let result = try await passes(subset)
      results[subset] = result
      return result
    }

    var needed: [Element] = []
    var passingCount = candidates.count
    while passingCount > 0, try await !test(needed) {
      var failingCount = 0
      while passingCount - failingCount > 1 {
        let middle = (failingCount + passingCount) / 2
        if try await test(candidates.prefix(middle) + needed) {
          passingCount = middle
        } else {
          failingCount = middle
        }
      }
      passingCount -= 1
      needed.insert(candidates[passingCount], at: 0)
    }
    // An element may only have made up for the harm of one that is no longer there.
    for element in needed.dropLast() {
      let others = needed.filter { $0 != element }
      if try await test(others) { needed = others }
    }
    return needed
  }
}
