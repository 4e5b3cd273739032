internal import Encodings

/// Reads DER-encoded elements one after another.
struct DERReader {
  private static let utcTimeTag: UInt8 = 0x17
  private static let generalizedTimeTag: UInt8 = 0x18
  /// The bit that marks a length byte as the number of length bytes that follow.
  private static let longLengthFlag: Int = 0x80

  /// The bytes that have not been read yet.
  private(set) var bytes: ArraySlice<UInt8>

  init(_ bytes: ArraySlice<UInt8>) { self.bytes = bytes }

  /// The tag of the next element, or `nil` at the end.
  var nextTag: UInt8? { bytes.first }

  /// Consumes the next element and returns a reader for its content.
  ///
  /// If the element has another tag or is malformed, this returns `nil` and consumes nothing.
  mutating func readElement(tag: UInt8) -> DERReader? {
    guard nextTag == tag, bytes.count >= 2 else { return nil }
    var start = bytes.startIndex + 2
    var length = Int(bytes[start - 1])
    if length & Self.longLengthFlag != 0 {
      let lengthByteCount = length & ~Self.longLengthFlag
      guard (1...3).contains(lengthByteCount), bytes.endIndex - start >= lengthByteCount else { return nil }
      length = bytes[start..<(start + lengthByteCount)].reduce(0) { $0 << 8 | Int($1) }
      start += lengthByteCount
    }
    guard bytes.endIndex - start >= length else { return nil }
    let content = bytes[start..<(start + length)]
    bytes = bytes[(start + length)...]
    return DERReader(content)
  }

  /// Consumes a UTCTime or GeneralizedTime and returns it in seconds since 1970.
  ///
  /// Returns `nil` unless the time has seconds and is in UTC, as RFC 5280 requires.
  mutating func readTime() -> Int? {
    let hasShortYear = nextTag == Self.utcTimeTag
    let tag = hasShortYear ? Self.utcTimeTag : Self.generalizedTimeTag
    guard let content = readElement(tag: tag) else { return nil }
    let yearLength = hasShortYear ? 2 : 4
    var digits = Array(content.bytes)
    guard digits.popLast() == UInt8(ascii: "Z"), digits.count == yearLength + 10,
      digits.allSatisfy({ ASCII.isDigit($0) })
    else { return nil }

    func number(at offset: Int, length: Int = 2) -> Int {
      digits[offset..<(offset + length)].reduce(0) { value, digit in
        value * 10 + Int(digit - UInt8(ascii: "0"))
      }
    }

    var year = number(at: 0, length: yearLength)
    if hasShortYear { year += year < 50 ? 2000 : 1900 }
    return Self.secondsSince1970(
      year: year, month: number(at: yearLength), day: number(at: yearLength + 2),
      hour: number(at: yearLength + 4), minute: number(at: yearLength + 6), second: number(at: yearLength + 8)
    )
  }

  /// Converts a UTC date and time to seconds since 1970, or returns `nil` if a component is out of range.
  private static func secondsSince1970(
    year: Int, month: Int, day: Int, hour: Int, minute: Int, second: Int
  ) -> Int? {
    guard (1...12).contains(month), (1...31).contains(day), hour < 24, minute < 60, second < 61 else {
      return nil
    }
    let days = CalendarDate(year: year, month: month, day: day).daysSince1970
    return days * 86_400 + hour * 3600 + minute * 60 + second
  }
}
