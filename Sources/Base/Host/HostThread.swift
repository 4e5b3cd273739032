private import CHost

/// Work that blocks: tasks share as few threads as there are processors.
final class HostThread: Sendable {
  private let body: @Sendable () -> Void

  private init(_ body: @escaping @Sendable () -> Void) { self.body = body }

  /// Runs it on up to `count` threads at once, including this one, and returns when all have finished.
  static func run(onThreads count: Int, _ body: @escaping @Sendable () -> Void) {
    let context = unsafe Unmanaged.passRetained(HostThread(body))
    defer { unsafe context.release() }
    unsafe linux_run_on_threads(
      Int32(clamping: count),
      { context in
        if let context = unsafe context {
          unsafe Unmanaged<HostThread>.fromOpaque(context).takeUnretainedValue().body()
        }
      }, context.toOpaque())
  }

  /// Runs it on a thread of its own, which nobody waits for.
  static func start(for subject: String, _ body: @escaping @Sendable () -> Void) throws(HostError) {
    let context = unsafe Unmanaged.passRetained(HostThread(body)).toOpaque()
    let result = unsafe linux_start_thread(
      { context in
        if let context = unsafe context {
          unsafe Unmanaged<HostThread>.fromOpaque(context).takeRetainedValue().body()
        }
      }, context)
    guard result < 0 else { return }
    unsafe Unmanaged<HostThread>.fromOpaque(context).release()
    throw HostError(operation: "run", path: subject, errno: -result)
  }
}
