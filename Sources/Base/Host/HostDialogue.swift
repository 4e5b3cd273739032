internal import CHost
internal import Synchronization

/// A program that answers one request after the other. It is killed when this object goes.
public final class HostDialogue: Sendable {
  /// What the program wrote after a request.
  public struct Answer: Sendable {
    /// To standard output.
    public let output: [UInt8]
    /// To standard error.
    public let errors: [UInt8]
    /// Its exit status; `nil` while it runs.
    public let status: Int32?
  }

  private let name: String
  private let child: Mutex<linux_child?>

  /// Starts a program, as `HostProgram.run` does.
  public init(_ argv: [String]) throws(HostError) {
    name = argv.first ?? ""
    child = Mutex(try HostProgram.start(argv, directory: nil))
  }

  deinit {
    guard var running = child.withLock({ $0 }) else { return }
    unsafe linux_child_kill(&running)
    _ = unsafe linux_child_reap(&running)
  }

  /// Whether it can take a request.
  public var isRunning: Bool {
    guard var running = child.withLock({ $0 }) else { return false }
    return unsafe linux_child_wait(&running, -1, 0) & Int32(LINUX_EXIT.rawValue) == 0
  }

  /// Sends a request, and reads until the answer is complete or the program ends. An error kills it.
  ///
  /// - Parameter isComplete: Takes the output and the errors so far. `HostProgram.run` describes the others.
  public func ask(
    _ request: [UInt8], seconds: Int, listener: (@Sendable ([UInt8]) -> Void)? = nil,
    filter: (any HostProgram.Filter)? = nil, isComplete: @escaping @Sendable ([UInt8], [UInt8]) -> Bool
  ) async throws(HostError) -> Answer {
    try await HostProgram.aside(name) { [self] () throws(HostError) -> Answer in
      let taken = child.withLock { $0.take() }
      guard let taken else { throw HostError(operation: "run", path: name, errno: linux_EBADF) }
      var run = ProgramRun(
        child: taken, name: name, input: request, limit: .max,
        deadline: linux_milliseconds() + 1000 * Int64(max(seconds, 0)), listener: listener, source: nil,
        filter: filter)
      let status = try run.talk(until: isComplete)
      let running = status == nil ? run.child : nil
      child.withLock { $0 = running }
      return Answer(output: run.output, errors: run.errors, status: status)
    }
  }
}
