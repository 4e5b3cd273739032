internal import Host

/// A moment on the monotonic clock: the operator's date may be wrong.
struct Deadline {
  private let end: Int

  init(seconds: Int) { end = HostClock.milliseconds + seconds * 1000 }

  /// What is left.
  var seconds: Int { max(0, (end - HostClock.milliseconds) / 1000) }

  /// Asks until there is an answer; `nil` if time is up first.
  func poll<Value>(_ body: () async -> Value?) async -> Value? {
    while true {
      if let value = await body() { return value }
      guard seconds > 0 else { return nil }
      try? await Task.sleep(for: .seconds(1))
    }
  }
}

/// The time since it was made, on the same clock.
struct Stopwatch {
  private let start = HostClock.milliseconds

  var seconds: Int { (HostClock.milliseconds - start) / 1000 }
}
