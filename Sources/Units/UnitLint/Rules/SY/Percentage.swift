/// The percentages that systemd accepts as resource limits.
enum Percentage {
  /// How many decimal places each sign allows, so that every percentage is a whole number of basis points.
  private static let decimalPlaces: [Character: Int] = ["%": 2, "‰": 1, "‱": 0]

  /// Returns whether a directive accepts a percentage, or `nil` if it takes none or the value does not end like one.
  static func isAccepted(_ value: String, by directive: String) -> Bool? {
    guard let places = value.last.flatMap({ decimalPlaces[$0] }), let range = range(for: directive) else {
      return nil
    }
    return basisPoints(in: value.dropLast(), places: places).map(range.contains) ?? false
  }

  /// Describes the percentages that a directive accepts.
  static func expectation(for directive: String) -> String {
    let limits = range(for: directive)
    let start = limits?.lowerBound == 0 ? "from 0%" : "from 0.01%"
    return
      "a percentage \(start)\(limits?.upperBound == 10_000 ? " to 100%" : ""), with at most two decimal places"
  }

  /// Returns the basis points that a directive accepts, of which 10,000 are 100%.
  private static func range(for directive: String) -> ClosedRange<Int>? {
    switch directive {
    case "CPUQuota": 1...Int(Int32.max)
    case "DefaultStartupMemoryLow", "MemoryHigh", "MemoryLimit", "MemoryMax", "StartupMemoryHigh",
      "StartupMemoryMax":
      1...10_000
    case "DefaultMemoryLow", "DefaultMemoryMin", "ManagedOOMMemoryPressureLimit", "MemoryLow", "MemoryMin",
      "MemorySwapMax", "MemoryZSwapMax", "StartupMemoryLow", "StartupMemorySwapMax", "StartupMemoryZSwapMax",
      "TasksMax":
      0...10_000
    default: nil
    }
  }

  private static func basisPoints(in number: Substring, places: Int) -> Int? {
    let parts = number.split(separator: ".", maxSplits: 1, omittingEmptySubsequences: false)
    guard let whole = integer(parts[0]), parts.dropFirst().allSatisfy({ $0.isDigits && $0.count <= places })
    else { return nil }
    let fraction = parts.dropFirst().joined()
    return Int("\(whole)\(fraction)" + String(repeating: "0", count: places - fraction.count))
  }

  /// Reads an integer as C does, where `0x` starts a hexadecimal number and `0` an octal one.
  private static func integer(_ text: Substring) -> Int? {
    let digits = text.trimmingPrefix("+")
    if digits.hasPrefix("0x") { return Int(digits.dropFirst(2), radix: 16) }
    return Int(text, radix: digits.hasPrefix("0") ? 8 : 10)
  }
}
