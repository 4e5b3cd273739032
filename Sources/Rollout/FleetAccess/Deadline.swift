internal import Host

/// A moment on the monotonic clock: the operator's date may be wrong.
public struct Deadline: Sendable {
  private let end: Int

  public init(seconds: Int) { end = HostClock.milliseconds + seconds * 1000 }

  /// The number of seconds that remain.
  public var remainingSeconds: Int { max(0, (end - HostClock.milliseconds) / 1000) }

  /// Calls `body` at growing intervals until it returns a value. Returns `nil` if the deadline passes
  /// first.
  ///
  /// - Parameter isEager: Whether the first interval is a tenth of a second. Avoid it if `body` may open a
  /// new connection, because firewalls count the attempts.
  public func poll<Value>(isEager: Bool = false, _ body: () async -> Value?) async -> Value? {
    let clock = Stopwatch()
    var shortDelays: ArraySlice<Int> = isEager ? [100, 200, 400] : []
    while true {
      if let value = await body() { return value }
      guard remainingSeconds > 0 else { return nil }
      try? await Task.sleep(
        for: .milliseconds(shortDelays.popFirst() ?? 1000 * min(1 + clock.seconds / 5, 7, remainingSeconds)))
    }
  }
}
