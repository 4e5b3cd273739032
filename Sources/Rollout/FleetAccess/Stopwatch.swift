internal import Host

/// Measures the time since its creation on the monotonic clock.
public struct Stopwatch: Sendable {
  private let startMilliseconds: Int = HostClock.milliseconds

  public init() {}

  /// The number of whole seconds that have elapsed.
  public var seconds: Int { (HostClock.milliseconds - startMilliseconds) / 1000 }
}
