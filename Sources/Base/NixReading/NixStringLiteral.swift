/// Computes the value of a string without interpolations from the text between its quotes.
enum NixStringLiteral {
  private static let space: UInt8 = UInt8(ascii: " ")
  private static let newline: UInt8 = UInt8(ascii: "\n")

  static func value(ofQuoted text: ArraySlice<UInt8>) -> [UInt8] {
    var value: [UInt8] = []
    var rest = text
    while let byte = rest.popFirst() {
      value.append(byte == UInt8(ascii: "\\") ? unescape(rest.popFirst() ?? byte) : byte)
    }
    return value
  }

  static func value(ofIndented text: ArraySlice<UInt8>) -> [UInt8] {
    var lines = text.split(separator: newline, omittingEmptySubsequences: false)
    let isBlank = { (line: ArraySlice<UInt8>) in line.allSatisfy { $0 == space } }
    if lines.count > 1, isBlank(lines[0]) { lines.removeFirst() }
    if let last = lines.last, isBlank(last) { lines[lines.count - 1] = [] }
    let indentation = lines.filter { !isBlank($0) }.map { $0.prefix { $0 == space }.count }.min() ?? .max
    var rest = ArraySlice(lines.map { $0.dropFirst(min(indentation, $0.count)) }.joined(separator: [newline]))
    var value: [UInt8] = []
    while let byte = rest.popFirst() {
      guard byte == UInt8(ascii: "'"), rest.first == byte else {
        value.append(byte)
        continue
      }
      rest.removeFirst()
      switch rest.popFirst() {
      case UInt8(ascii: "'"): value += "''".utf8
      case UInt8(ascii: "\\"): value.append(unescape(rest.popFirst() ?? byte))
      case let escaped?: value.append(escaped)
      case nil: break
      }
    }
    return value
  }

  private static func unescape(_ byte: UInt8) -> UInt8 {
    switch Unicode.Scalar(byte) {
    case "n": newline
    case "r": UInt8(ascii: "\r")
    case "t": UInt8(ascii: "\t")
    default: byte
    }
  }
}
