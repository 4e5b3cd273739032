/// How one start of a service has ended.
struct StartResult: Sendable {
  enum Outcome: String, Sendable {
    case passed
    /// The program has exited, or could not be started.
    case ended
    /// The program has not become healthy in its time.
    case late
    /// The program is not healthy, and has stopped working on it.
    case idle
  }

  let outcome: Outcome
  /// The milliseconds until the service became healthy, or else until it failed.
  let startupTime: Int
  /// The milliseconds for which it then stayed healthy.
  let healthyTime: Int
  /// What it has logged, unless it has passed.
  let journal: [String]

  var hasPassed: Bool { outcome == .passed }

  /// Parses the output of `start` in try-sandbox.sh.
  init?(parsing lines: [String]) {
    let words = lines.first?.split(separator: " ").map(String.init) ?? []
    guard words.count == 3, let outcome = Outcome(rawValue: words[0]), let startupTime = Int(words[1]),
      let healthyTime = Int(words[2])
    else { return nil }
    self.outcome = outcome
    self.startupTime = startupTime
    self.healthyTime = healthyTime
    journal = Array(lines.dropFirst())
  }
}

/// How long a start is watched, in milliseconds.
struct StartLimits: Sendable {
  /// The time in which the service must become healthy.
  var timeout: Int
  /// The time after which a service that is neither healthy nor busy has failed.
  var idle: Int
  /// The time for which it must stay healthy.
  var steady: Int
}
