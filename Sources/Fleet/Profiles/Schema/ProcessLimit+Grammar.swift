internal import SystemdUnits

/// The values of `limits`, which may also be spelt as for ulimit, limits.conf or Docker.
extension ProcessLimit {
  static let names: [String] = resources.map(\.key)

  static let grammar: ScalarType = ScalarType(
    "a limit such as 65536, 8MiB, 30s, unlimited or 1024:4096", pattern: "^[^:]+(:[^:]+)?$",
    grammarForKey: { name in resources.first { $0.key == name }?.value.grammar ?? grammar },
    accepts: { text in allCases.contains { $0.acceptsInProfile($0.normalized(text)) } })

  private var grammar: ScalarType {
    ScalarType(expected, normalize: normalized, refusal: refusal, accepts: acceptsInProfile)
  }

  private var expected: String {
    switch self {
    case .size: "a size such as 8MiB, unlimited or 8MiB:64MiB"
    case .count: "a number such as 65536, unlimited or 1024:4096"
    case .seconds, .microseconds: "a duration such as 30s, unlimited or 30s:5min"
    case .niceness: "a nice level from -20 to +19, or a limit from 0 to 40"
    }
  }

  /// systemd skips any white space around a number, but a line of a unit cannot contain all of it.
  private func acceptsInProfile(_ text: String) -> Bool {
    !text.contains { $0.isWhitespace && $0 != " " } && accepts(text)
  }

  private func refusal(of text: String) -> ScalarType.Refusal? {
    if let (soft, hard) = limits(in: normalized(text)), soft > hard {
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
    let number = limit.prefix { $0.isASCII && ($0.isNumber || $0 == ".") }
    let unit = limit[number.endIndex...].trimmingPrefix(" ").uppercased()
    guard self == .size, let prefix = unit.first, ValueReading.sizeSuffixes.contains(prefix),
      prefix == "B" ? unit == "B" : ["", "B", "IB"].contains(unit.dropFirst())
    else { return String(limit) }
    return number + String(prefix)
  }
}
