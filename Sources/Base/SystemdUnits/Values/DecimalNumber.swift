/// The number in front of a unit in a size or a time span, such as the `1.5` of `1.5G`.
struct DecimalNumber {
  /// Further decimal places are too small to matter, even for the largest unit.
  private static let maximumDecimalPlaces: Int = 18

  /// Whether there are digits in front of the point. A size needs them.
  let hasWholePart: Bool
  /// Whether there is a point without digits behind it. A time span does not allow that.
  private(set) var endsWithPoint: Bool = false
  let whole: UInt64
  private var numerator: Int128 = 0
  private var denominator: Int128 = 1

  /// Takes the number from the start of a text, or fails if the text does not start with one.
  init?(removingFrom text: inout Substring.UTF8View) {
    if text.first == UInt8(ascii: "+"), text.dropFirst().first?.isDigit == true { text.removeFirst() }
    let digits = text.prefix(while: \.isDigit)
    text = text[digits.endIndex...]
    let hasPoint = text.first == UInt8(ascii: ".")
    guard let whole = digits.isEmpty && hasPoint ? 0 : ValueReading.magnitude(of: digits, radix: 10) else {
      return nil
    }
    self.whole = whole
    hasWholePart = !digits.isEmpty
    guard hasPoint else { return }
    let fraction = text.dropFirst().prefix(while: \.isDigit)
    text = text[fraction.endIndex...]
    endsWithPoint = fraction.isEmpty
    for digit in fraction.prefix(Self.maximumDecimalPlaces) {
      numerator = numerator * 10 + Int128(digit.digitValue)
      denominator *= 10
    }
  }

  /// Returns the product, rounded down. The factor must be below 2⁶².
  func multiplied(by factor: Int128) -> Int128 {
    let (product, fraction) = (Int128(whole) * factor, numerator * factor / denominator)
    // Anything beyond 64 bits is rejected later. The cap lets callers add products without an overflow.
    return min(product + fraction, Int128(UInt64.max) + 1)
  }
}
