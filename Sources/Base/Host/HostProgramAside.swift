private import CHost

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
      let errand = Errand {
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
      let context = unsafe Unmanaged.passRetained(errand).toOpaque()
      let result = unsafe linux_start_thread(
        { context in
          if let context = unsafe context {
            unsafe Unmanaged<Errand>.fromOpaque(context).takeRetainedValue().body()
          }
        }, context)
      if result < 0 {
        unsafe Unmanaged<Errand>.fromOpaque(context).release()
        continuation.resume(
          returning: .failure(HostError(operation: "run", path: argv.first ?? "", errno: -result)))
      }
    }
    return try outcome.get()
  }

  /// What a thread does.
  private final class Errand: Sendable {
    let body: @Sendable () -> Void

    init(_ body: @escaping @Sendable () -> Void) { self.body = body }
  }
}
