/// What a resource limit of processes measures, such as that of `LimitNOFILE=` (systemd.exec(5)).
public enum ProcessLimit: CaseIterable, Sendable {
  case size, count, seconds, microseconds, niceness

  /// The resources that have a limit. The directive of each is `Limit` and its name in capitals.
  public static let resources: KeyValuePairs<String, ProcessLimit> = [
    "cpu": .seconds, "fsize": .size, "data": .size, "stack": .size, "core": .size, "rss": .size,
    "nofile": .count, "as": .size, "nproc": .count, "memlock": .size, "locks": .count,
    "sigpending": .count, "msgqueue": .size, "nice": .niceness, "rtprio": .count, "rttime": .microseconds,
  ]

  /// Parses one limit for both, or `SOFT:HARD`. The result for `infinity` is `UInt64.max`.
  public func limits(in text: String) -> (soft: UInt64, hard: UInt64)? {
    let (head, tail) = text[...].splitOnce(at: ":")
    guard let soft = amount(of: head), let hard = tail.map(amount) ?? soft else { return nil }
    return (soft, hard)
  }

  /// Returns whether a text has valid limits, of which the soft one is not above the hard one.
  public func accepts(_ text: String) -> Bool { limits(in: text).map { $0.soft <= $0.hard } ?? false }

  private func amount(of text: Substring) -> UInt64? {
    if text == "infinity" { return self == .niceness ? nil : .max }
    switch self {
    case .size: return ValueReading.size(text).flatMap { $0 < .max ? $0 : nil }
    case .count: return Self.number(text, atMost: .max - 1)
    case .seconds:
      // The kernel counts whole seconds, so systemd rounds up before it compares the limits.
      return ValueReading.timeSpan(text).map { $0 / 1_000_000 + min($0 % 1_000_000, 1) }
    case .microseconds: return ValueReading.timeSpan(text, defaultUnit: .microsecond)
    case .niceness: return Self.priority(text)
    }
  }

  /// A number with a sign is a nice level, which the kernel counts down from 20.
  private static func priority(_ text: Substring) -> UInt64? {
    switch text.first {
    case "+": number(text.dropFirst(), atMost: 19).map { 20 - $0 }
    case "-": number(text.dropFirst(), atMost: 20).map { 20 + $0 }
    default: number(text, atMost: 40)
    }
  }

  private static func number(_ text: Substring, atMost maximum: UInt64) -> UInt64? {
    ValueReading.integer(text).flatMap { UInt64(exactly: $0) }.flatMap { $0 <= maximum ? $0 : nil }
  }
}
