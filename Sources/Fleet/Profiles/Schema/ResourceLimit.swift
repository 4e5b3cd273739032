/// The kinds of value in `limits`. Each is one limit, or a soft and a hard one, as in systemd.exec(5).
enum ResourceLimit: CaseIterable, Sendable {
  case size, count, seconds, microseconds, niceness

  private static let kinds: KeyValuePairs<String, ResourceLimit> = [
    "cpu": .seconds, "fsize": .size, "data": .size, "stack": .size, "core": .size, "rss": .size,
    "nofile": .count,
    "as": .size, "nproc": .count, "memlock": .size, "locks": .count, "sigpending": .count, "msgqueue": .size,
    "nice": .niceness, "rtprio": .count, "rttime": .microseconds,
  ]

  static let names: [String] = kinds.map(\.key)

  static let grammar: ScalarType = ScalarType(
    "a limit such as 65536, 8MiB, 30s, unlimited or 1024:4096", pattern: "^[^:]+(:[^:]+)?$",
    grammarForKey: { name in kinds.first { $0.key == name }?.value.grammar ?? grammar },
    accepts: { text in allCases.contains { $0.accepts($0.normalized(text)) } })

  private var grammar: ScalarType {
    ScalarType(expected, normalize: normalized, refusal: refusal, accepts: accepts)
  }

  private var expected: String {
    switch self {
    case .size: "a size such as 8MiB, unlimited or 8MiB:64MiB"
    case .count: "a number such as 65536, unlimited or 1024:4096"
    case .seconds, .microseconds: "a duration such as 30s, unlimited or 30s:5min"
    case .niceness: "a nice level from -20 to +19, or a limit from 0 to 40"
    }
  }

  private func accepts(_ text: String) -> Bool {
    amounts(in: text).map { $0 == $0.sorted() } ?? false
  }

  private func refusal(of text: String) -> ScalarType.Refusal? {
    let limits = normalized(text)
    if amounts(in: limits) != nil {
      let swapped = text.split(separator: ":").reversed().joined(separator: ":")
      return .init(
        cause: "has a soft limit above its hard limit", help: "write the soft limit first: `\(swapped)`")
    }
    guard self == .count, Self.size.accepts(Self.size.normalized(text)), text.contains(where: \.isLetter)
    else {
      return nil
    }
    return .init(
      cause: "has a unit, but this limit is a count", help: "write all its digits, such as `65536`")
  }

  // MARK: Spellings

  /// Returns the limits as systemd spells them.
  private func normalized(_ text: String) -> String {
    text.split(separator: ":", omittingEmptySubsequences: false).map { normalized(limit: $0) }.joined(
      separator: ":")
  }

  private func normalized(limit: Substring) -> String {
    // ulimit, limits.conf and Docker each have a word of their own for no limit.
    if ["unlimited", "infinity"].contains(limit.lowercased()) {
      return self == .niceness ? "40" : "infinity"
    }
    if limit == "-1", self != .niceness { return "infinity" }
    let number = limit.prefix(while: Self.isPartOfNumber)
    let unit = limit[number.endIndex...].trimmingPrefix(" ").uppercased()
    guard self == .size, let prefix = unit.first, Self.sizePrefixes.contains(prefix),
      prefix == "B" ? unit == "B" : ["", "B", "IB"].contains(unit.dropFirst())
    else { return String(limit) }
    return number + String(prefix)
  }

  // MARK: Amounts

  private static let sizePrefixes: [Character] = ["B", "K", "M", "G", "T", "P", "E"]

  /// The units of systemd.time(7), in microseconds.
  private static let timeUnits: [(names: [Substring], factor: Double)] = [
    (["us", "usec"], 1), (["ms", "msec"], 1e3), (["s", "sec", "second", "seconds"], 1e6),
    (["m", "min", "minute", "minutes"], 60e6), (["h", "hr", "hour", "hours"], 3600e6),
    (["d", "day", "days"], 86_400e6), (["w", "week", "weeks"], 604_800e6),
    (["M", "month", "months"], 2_629_800e6), (["y", "year", "years"], 31_557_600e6),
  ]

  /// Returns the one or two limits in a text that systemd accepts, in a common unit.
  private func amounts(in text: String) -> [Double]? {
    let limits = text.split(separator: ":", omittingEmptySubsequences: false)
    let amounts = limits.compactMap(amount)
    return limits.count <= 2 && amounts.count == limits.count ? amounts : nil
  }

  private func amount(of limit: Substring) -> Double? {
    if limit == "infinity" { return self == .niceness ? nil : .infinity }
    let amount: Double? =
      switch self {
      case .size: Self.bytes(in: limit)
      case .count: Self.count(in: limit)
      case .seconds: Self.number(in: limit).map { $0 * 1e6 } ?? Self.microseconds(in: limit)
      case .microseconds: Self.number(in: limit) ?? Self.microseconds(in: limit)
      case .niceness: Self.priority(in: limit)
      }
    return amount.flatMap { $0 < Double(UInt64.max) ? $0 : nil }
  }

  private static func bytes(in limit: Substring) -> Double? {
    guard let power = limit.last.flatMap(sizePrefixes.firstIndex) else {
      return limit.contains(".") ? nil : number(in: limit)
    }
    return number(in: limit.dropLast()).map { $0 * Double(1 << (10 * power)) }
  }

  /// systemd reads a number with a leading zero as octal.
  private static func count(in limit: Substring) -> Double? {
    guard number(in: limit) != nil else { return nil }
    return UInt64(limit, radix: limit.hasPrefix("0") ? 8 : 10).map { Double($0) }
  }

  private static func microseconds(in limit: Substring) -> Double? {
    var rest = limit
    var sum = 0.0
    repeat {
      let digits = rest.prefix(while: isPartOfNumber)
      let name = rest[digits.endIndex...].trimmingPrefix(" ").prefix(while: \.isLetter)
      guard let number = number(in: digits), let unit = timeUnits.first(where: { $0.names.contains(name) })
      else {
        return nil
      }
      sum += number * unit.factor
      rest = rest[name.endIndex...].trimmingPrefix(" ")
    } while !rest.isEmpty
    return limit.last == " " ? nil : sum
  }

  /// A number with a sign is a nice level, which the kernel counts down from 20.
  private static func priority(in limit: Substring) -> Double? {
    switch limit.first {
    case "+": count(in: limit.dropFirst()).flatMap { $0 <= 19 ? 20 - $0 : nil }
    case "-": count(in: limit.dropFirst()).flatMap { $0 <= 20 ? 20 + $0 : nil }
    default: count(in: limit).flatMap { $0 <= 40 ? $0 : nil }
    }
  }

  private static func number(in text: Substring) -> Double? {
    guard (1...18).contains(text.count), text.allSatisfy(isPartOfNumber), text.first != ".", text.last != "."
    else {
      return nil
    }
    return Double(text)
  }

  private static func isPartOfNumber(_ character: Character) -> Bool {
    character.isASCII && (character.isNumber || character == ".")
  }
}
