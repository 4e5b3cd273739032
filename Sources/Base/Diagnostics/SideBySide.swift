extension Array where Element: Sendable {
  /// What a step makes of each element, in their order, with so many at work at a time.
  ///
  /// The step is one that takes microseconds: elements are handed out by the slice.
  public nonisolated(nonsending) func mapped<Result: Sendable>(
    jobs: Int, _ step: @escaping @Sendable (Element) -> Result
  ) async -> [Result] {
    // Few are done before another thread has begun, and this one goes on: it is the first, whose memory grows in place.
    guard jobs > 1, count > 16 else { return map(step) }
    // Many slices for each job, so that no processor waits for a slower one at the end.
    let size = Swift.max(count / (jobs * 32), 1)
    let slices: [ArraySlice<Element>] = stride(from: 0, to: count, by: size).map { self[$0...].prefix(size) }
    return await slices.sideBySide(width: jobs) { $0.map(step) }.flatMap { $0 }
  }

  /// Does the work for `width` elements at a time. The results have the order of the elements.
  public nonisolated(nonsending) func sideBySide<Value: Sendable>(
    width: Int = .max, _ work: @escaping @Sendable (Element) async -> Value
  ) async -> [Value] {
    await withTaskGroup(of: (Int, Value).self) { group in
      var results: [(Int, Value)] = []
      for (index, element) in enumerated() {
        if index >= width, let result = await group.next() { results.append(result) }
        group.addTask { (index, await work(element)) }
      }
      for await result in group { results.append(result) }
      return results.sorted { $0.0 < $1.0 }.map { $0.1 }
    }
  }

  /// Does work that can fail for all elements at once. A failure stops none of the others.
  public nonisolated(nonsending) func tryingEach<Value: Sendable, Failure: Error>(
    _ work: @escaping @Sendable (Element) async throws(Failure) -> Value
  ) async -> [Result<Value, Failure>] {
    await sideBySide { element in
      do throws(Failure) { return .success(try await work(element)) } catch { return .failure(error) }
    }
  }
}
