extension ValueReading {
  /// The suffixes of sizes. Each stands for the next power of the base.
  public static let sizeSuffixes: [Character] = ["B", "K", "M", "G", "T", "P", "E"]

  /// Parses an integer. The prefixes `0x`, `0o` and `0b` choose a base, and a leading zero means octal.
  static func integer(_ text: Substring) -> Int128? {
    var digits = text.utf8.drop(while: \.isBlank)
    let isNegative = digits.first == UInt8(ascii: "-")
    let hasSign = isNegative || digits.first == UInt8(ascii: "+")
    if hasSign { digits.removeFirst() }
    var radix = 10
    if digits.first == UInt8(ascii: "0") {
      switch digits.dropFirst().first?.lowercased {
      case UInt8(ascii: "x"): (radix, digits) = (16, digits.dropFirst(2))
      case UInt8(ascii: "o") where !hasSign: (radix, digits) = (8, digits.dropFirst(2))
      case UInt8(ascii: "b") where !hasSign: (radix, digits) = (2, digits.dropFirst(2))
      default: radix = 8
      }
    }
    return magnitude(of: digits, radix: radix).map { isNegative ? -Int128($0) : Int128($0) }
  }

  /// Returns whether a text is an integer within a range.
  static func isInteger(_ text: Substring, in range: ClosedRange<Int128>) -> Bool {
    integer(text).map(range.contains) ?? false
  }

  /// Returns whether a text is one integer, or two in ascending order such as `1-9`, within some limits.
  static func isIntegerRange(_ text: Substring, in limits: ClosedRange<Int128>) -> Bool {
    let ends = text.fields(separatedBy: "-")
    let numbers = ends.compactMap(integer).filter(limits.contains)
    return ends.count <= 2 && numbers.count == ends.count && numbers == numbers.sorted()
  }

  /// Returns whether a text is a hexadecimal number of 64 bits, with or without `0x`.
  static func isHexadecimal(_ text: Substring) -> Bool {
    magnitude(of: text.lowercased().trimmingPrefix("+").trimmingPrefix("0x").utf8, radix: 16) != nil
  }

  /// Parses the octal mode of a file, such as `0755`.
  public static func mode(_ text: String) -> Int? {
    magnitude(of: text[...].utf8, radix: 8).flatMap { $0 <= 0o7777 ? Int($0) : nil }
  }

  /// Parses a percentage into basis points, of which 10,000 are 100%. It may also end with `‰` or `‱`.
  static func basisPoints(_ text: Substring) -> Int128? {
    let decimalPlaces: Int
    switch text.last {
    case "%": decimalPlaces = 2
    case "‰": decimalPlaces = 1
    case "‱": decimalPlaces = 0
    default: return nil
    }
    let parts = text.dropLast().fields(separatedBy: ".")
    guard parts.count <= 2, var points = integer(parts[0]), points >= 0,
      parts.dropFirst().allSatisfy({ $0.isDigits && $0.utf8.count <= decimalPlaces })
    else { return nil }
    var fraction = (parts.count == 2 ? parts[1] : "").utf8
    for _ in 0..<decimalPlaces { points = points * 10 + Int128(fraction.popFirst()?.digitValue ?? 0) }
    return points
  }

  /// Parses a size such as `1.5G` or `1G 512M`, whose parts must have descending suffixes.
  static func size(_ text: Substring, base: Int128 = 1024) -> UInt64? {
    var rest = text.utf8
    var total: Int128 = 0
    var previousPower = sizeSuffixes.count
    repeat {
      rest = rest.drop(while: \.isBlank)
      guard let number = DecimalNumber(removingFrom: &rest), number.hasWholePart else { return nil }
      rest = rest.drop(while: \.isBlank)
      let suffix = rest.first.flatMap { sizeSuffixes.firstIndex(of: Character(Unicode.Scalar($0))) }
      if suffix != nil { rest.removeFirst() }
      // A number without a suffix counts bytes, and may only come last.
      let power = suffix ?? -1
      guard power < previousPower else { return nil }
      previousPower = power
      total += number.multiplied(by: (0..<max(power, 0)).reduce(1) { factor, _ in factor * base })
    } while !rest.isEmpty
    return UInt64(exactly: total)
  }

  /// Parses digits without a sign or a prefix.
  static func magnitude(of digits: Substring.UTF8View, radix: Int) -> UInt64? {
    guard let first = digits.first, first != UInt8(ascii: "+"), first != UInt8(ascii: "-") else { return nil }
    return UInt64(Substring(digits), radix: radix)
  }
}
