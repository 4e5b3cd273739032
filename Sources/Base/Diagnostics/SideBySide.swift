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
    return await withTaskGroup(of: (Int, [Result]).self) { group in
      var pieces: [(Int, [Result])] = []
      for (number, start) in stride(from: 0, to: count, by: size).enumerated() {
        if number >= jobs, let piece = await group.next() { pieces.append(piece) }
        let slice = self[start..<Swift.min(start + size, count)]
        group.addTask { (start, slice.map(step)) }
      }
      for await piece in group { pieces.append(piece) }
      return pieces.sorted { $0.0 < $1.0 }.flatMap(\.1)
    }
  }
}
