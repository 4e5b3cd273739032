extension HostProgram {
  /// Runs a program as `run` does, and waits for it on a thread of its own: tasks share as few threads as there are
  /// processors, and a program on another machine may take minutes.
  public static func runAside(
    _ argv: [String], input: [UInt8] = [], environment: [String: String]? = nil, limit: Int = 64 << 20,
    seconds: Int = 600, listener: (@Sendable ([UInt8]) -> Void)? = nil,
    source: Source? = nil, filter: (any Filter)? = nil
  ) async throws(HostError) -> Result {
    try await aside(argv.first ?? "") { () throws(HostError) -> Result in
      try run(
        argv, input: input, environment: environment, limit: limit, seconds: seconds, listener: listener,
        source: source, filter: filter)
    }
  }

  /// Does work that waits for a program on a thread of its own.
  public static func aside<Value: Sendable>(
    _ name: String, _ work: @escaping @Sendable () throws(HostError) -> Value
  )
    async throws(HostError) -> Value
  {
    let outcome = await withCheckedContinuation {
      (continuation: CheckedContinuation<Swift.Result<Value, HostError>, Never>) in
      do throws(HostError) {
        try HostThread.start(for: name) {
          do throws(HostError) {
            continuation.resume(returning: .success(try work()))
          } catch {
            continuation.resume(returning: .failure(error))
          }
        }
      } catch {
        continuation.resume(returning: .failure(error))
      }
    }
    return try outcome.get()
  }
}
