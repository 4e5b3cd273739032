internal import Diagnostics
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
    await sideBySide(width: 64) { await onThread($0, work) }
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
