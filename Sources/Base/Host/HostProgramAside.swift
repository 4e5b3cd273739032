extension HostProgram {
  /// Runs a program as `run` does, and waits for it on a thread of its own: tasks share as few threads as there are
  /// processors, and a program on another machine may take minutes.
  public static func runAside(
    _ argv: [String], input: [UInt8] = [], environment: [String: String]? = nil, limit: Int = 64 << 20,
    seconds: Int = 600, listener: (@Sendable ([UInt8]) -> Void)? = nil,
    source: Source? = nil, filter: (any Filter)? = nil
  ) async throws(HostError) -> Result {
    let outcome = await withCheckedContinuation {
      (continuation: CheckedContinuation<Swift.Result<Result, HostError>, Never>) in
      do throws(HostError) {
        try HostThread.start(for: argv.first ?? "") {
          do throws(HostError) {
            continuation.resume(
              returning: .success(
                try run(
                  argv, input: input, environment: environment, limit: limit, seconds: seconds,
                  listener: listener, source: source, filter: filter)))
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
