internal import Host

/// How long to wait for a BMC.
struct Patience: Sendable {
  let seconds: Int

  /// Asks until there is an answer; `nil` when the time is over.
  func poll<Value>(_ ask: () throws(BMCFailure) -> Value?) throws(BMCFailure) -> Value? {
    let end: Int = HostClock.milliseconds + 1000 * seconds
    // What cleans up after an interruption has to wait as well.
    let wasInterrupted: Bool = HostInterruption.isWanted
    var pause: Int = 100
    while true {
      if let value = try ask() { return value }
      guard HostClock.milliseconds < end else { return nil }
      guard wasInterrupted || !HostInterruption.isWanted else {
        throw BMCFailure(.other, "had not finished when the command was interrupted")
      }
      HostMachine.pause(milliseconds: pause)
      pause = min(2 * pause, 2000)
    }
  }

  /// Repeats a request while the BMC says that it has not carried it out yet.
  func whileBusy<Value>(_ request: () throws(BMCFailure) -> Value) throws(BMCFailure) -> Value {
    var last: String = ""
    let value: Value? = try poll { () throws(BMCFailure) -> Value? in
      do throws(BMCFailure) { return .some(try request()) } catch {
        guard error.cause == .busy else { throw error }
        last = error.message
        return nil
      }
    }
    guard let value else { throw BMCFailure(.other, "is still busy after \(seconds) s, and \(last)") }
    return value
  }
}
