internal import Host

/// A time limit. It uses the monotonic clock, because the operator's date may be wrong.
public struct Deadline: Sendable {
  private let endMilliseconds: Int

  /// Creates a deadline that passes this many seconds from now.
  public init(seconds: Int) { endMilliseconds = HostClock.milliseconds + seconds * 1000 }

  /// The number of seconds that remain.
  public var remainingSeconds: Int { max(0, (endMilliseconds - HostClock.milliseconds) / 1000) }

  /// Calls `body` at growing intervals until it returns a value. Returns `nil` if the deadline passes
  /// first.
  ///
  /// - Parameter isEager: Whether the first interval is a tenth of a second. Avoid it if `body` may open a
  /// new connection, because firewalls count the attempts.
  public func poll<Value>(isEager: Bool = false, _ body: () async -> Value?) async -> Value? {
    let stopwatch = Stopwatch()
    var shortDelays: ArraySlice<Int> = isEager ? [100, 200, 400] : []
    while true {
      if let value = await body() { return value }
      guard remainingSeconds > 0 else { return nil }
      try? await Task.sleep(
        for: .milliseconds(
          shortDelays.popFirst() ?? 1000 * min(1 + stopwatch.seconds / 5, 7, remainingSeconds)))
    }
  }
}
