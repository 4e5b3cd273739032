internal import Host

extension ProvenBMC {
  /// Lets a task wait for calls that block.
  public func aside<Value: Sendable>(_ work: @escaping @Sendable (ProvenBMC) throws(BMCFailure) -> Value)
    async
    -> Result<Value, BMCFailure>
  {
    await onThread(self, work)
  }
}

extension Array where Element: Sendable {
  /// Works with many BMCs side by side. The results are in the order of the elements.
  public func askingEach<Value: Sendable>(_ work: @escaping @Sendable (Element) throws(BMCFailure) -> Value)
    async -> [Result<Value, BMCFailure>]
  {
    let width: Int = 64
    return await withTaskGroup(of: (Int, Result<Value, BMCFailure>).self) { group in
      var results: [(Int, Result<Value, BMCFailure>)] = []
      for (index, element) in enumerated() {
        if index >= width, let result = await group.next() { results.append(result) }
        group.addTask { (index, await onThread(element, work)) }
      }
      for await result in group { results.append(result) }
      return results.sorted { $0.0 < $1.0 }.map { $0.1 }
    }
  }
}

private func onThread<Subject: Sendable, Value: Sendable>(
  _ subject: Subject, _ work: @escaping @Sendable (Subject) throws(BMCFailure) -> Value
) async -> Result<Value, BMCFailure> {
  do throws(HostError) {
    return try await HostProgram.aside("a client") { () throws(HostError) -> Result<Value, BMCFailure> in
      Result { () throws(BMCFailure) -> Value in try work(subject) }
    }
  } catch {
    return .failure(.local(error))
  }
}
