internal import Host

/// A moment on the monotonic clock: the operator's date may be wrong.
struct Deadline {
  private let end: Int

  init(seconds: Int) { end = HostClock.milliseconds + seconds * 1000 }

  /// What is left.
  var seconds: Int { max(0, (end - HostClock.milliseconds) / 1000) }

  /// Asks, less and less often, until there is an answer; `nil` if time is up first.
  ///
  /// - Parameter isEager: Begins with a tenth of a second. Not for what may connect anew: firewalls count the attempts.
  func poll<Value>(isEager: Bool = false, _ body: () async -> Value?) async -> Value? {
    let clock = Stopwatch()
    var first: ArraySlice<Int> = isEager ? [100, 200, 400] : []
    while true {
      if let value = await body() { return value }
      guard seconds > 0 else { return nil }
      try? await Task.sleep(
        for: .milliseconds(first.popFirst() ?? 1000 * min(1 + clock.seconds / 5, 7, seconds)))
    }
  }
}

/// The time since it was made, on the same clock.
struct Stopwatch {
  private let start = HostClock.milliseconds

  var seconds: Int { (HostClock.milliseconds - start) / 1000 }
}
