/// A way in which programs write the special characters of a value.
enum TextEscape: CaseIterable {
  /// Of JSON, C, Python, Go and shells.
  case backslash
  case percent
  /// The same with `+` for a space, as in a query.
  case form
  /// Of HTML and XML.
  case entity
  /// Spaces or colons between hexadecimal bytes.
  case dump

  private typealias Piece = (bytes: [UInt8], end: Int)

  /// The text without them, and where each of its bytes, and its end, is in the original. `nil` if it has none.
  func undone(in text: [UInt8]) -> (plain: [UInt8], origins: [Int])? {
    guard text.contains(where: isSign) else { return nil }
    var (plain, origins, position): ([UInt8], [Int], Int) = ([], [], 0)
    while position < text.count {
      if let (bytes, end) = piece(of: text, at: position) {
        plain += bytes
        origins += [position] + [Int](repeating: end, count: bytes.count - 1)
        position = end
      } else {
        plain.append(text[position])
        origins.append(position)
        position += 1
      }
    }
    return plain == text ? nil : (plain, origins + [text.count])
  }

  private func isSign(_ byte: UInt8) -> Bool {
    switch self {
    case .backslash: byte == UInt8(ascii: "\\")
    case .percent: byte == UInt8(ascii: "%")
    case .form: byte == UInt8(ascii: "+")
    case .entity: byte == UInt8(ascii: "&")
    case .dump: byte == UInt8(ascii: " ") || byte == UInt8(ascii: ":")
    }
  }

  private func piece(of text: [UInt8], at start: Int) -> Piece? {
    guard isSign(text[start]) else { return self == .form ? Self.percent.piece(of: text, at: start) : nil }
    switch self {
    case .backslash: return Self.afterBackslash(text, start + 1)
    case .percent: return Self.number(text, start + 1, digits: 2, radix: 16).map { ([UInt8($0)], start + 3) }
    case .form: return ([32], start + 1)
    case .entity: return Self.afterAmpersand(text, start + 1)
    case .dump:
      let isBetween: Bool =
        start >= 2
        && [start - 2, start + 1].allSatisfy { Self.number(text, $0, digits: 2, radix: 16) != nil }
      return isBetween ? ([text[start + 1]], start + 2) : nil
    }
  }

  private static func afterBackslash(_ text: [UInt8], _ start: Int) -> Piece? {
    guard start < text.count else { return nil }
    if let byte = number(text, start, digits: 3, radix: 8), byte < 256 { return ([UInt8(byte)], start + 3) }
    switch Unicode.Scalar(text[start]) {
    case "x": return number(text, start + 1, digits: 2, radix: 16).map { ([UInt8($0)], start + 3) }
    case "U": return number(text, start + 1, digits: 8, radix: 16).flatMap { character($0, end: start + 9) }
    case "u":
      guard let unit = number(text, start + 1, digits: 4, radix: 16) else { return nil }
      guard (0xd800..<0xdc00).contains(unit), let low = number(text, start + 7, digits: 4, radix: 16) else {
        return character(unit, end: start + 5)
      }
      return character(0x10000 + (unit & 0x3ff) << 10 + (low & 0x3ff), end: start + 11)
    default:
      let control: Int? = Array("abtnvfr".utf8).firstIndex(of: text[start])
      return ([control.map { UInt8(7 + $0) } ?? text[start]], start + 1)
    }
  }

  private static func afterAmpersand(_ text: [UInt8], _ start: Int) -> Piece? {
    guard let end = text[start...].prefix(10).firstIndex(of: UInt8(ascii: ";")), end > start + 1 else {
      return nil
    }
    guard text[start] == UInt8(ascii: "#") else {
      let named: Int? = ["amp", "lt", "gt", "quot", "apos"].firstIndex {
        text[start..<end].elementsEqual($0.utf8)
      }
      return named.map { ([Array("&<>\"'".utf8)[$0]], end + 1) }
    }
    let isHex: Bool = text[start + 1] | 32 == UInt8(ascii: "x")
    let first: Int = start + (isHex ? 2 : 1)
    return number(text, first, digits: end - first, radix: isHex ? 16 : 10).flatMap {
      character($0, end: end + 1)
    }
  }

  private static func character(_ number: Int, end: Int) -> Piece? {
    Unicode.Scalar(number).map { (Array($0.utf8), end) }
  }

  private static func number(_ text: [UInt8], _ start: Int, digits: Int, radix: Int) -> Int? {
    guard start + digits <= text.count else { return nil }
    var value: Int = 0
    for byte in text[start..<start + digits] {
      let digit: Int =
        (48...57).contains(byte)
        ? Int(byte) - 48 : (97...102).contains(byte | 32) ? Int(byte | 32) - 87 : radix
      guard digit < radix else { return nil }
      value = value * radix + digit
    }
    return value
  }
}
