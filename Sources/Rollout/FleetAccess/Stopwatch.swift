internal import Host

/// Measures the time since its creation on the monotonic clock.
public struct Stopwatch: Sendable {
  private let start: Int = HostClock.milliseconds

  public init() {}

  public var seconds: Int { (HostClock.milliseconds - start) / 1000 }
}
