internal import Diagnostics

/// The spelling of strings, identifiers and numbers (Nix manual, "Values" and "Identifiers").
enum NixText {
  /// The words that are no identifiers though they look like some; `or` is one in places.
  private static let keywords = [
    "assert", "else", "if", "in", "inherit", "let", "or", "rec", "then", "with",
  ]

  /// Whether it may stand as an attribute or variable without quotes.
  static func isIdentifier(_ text: String) -> Bool {
    guard let first = text.utf8.first, isInitial(first) else { return false }
    let hasOtherByte = text.utf8.contains {
      !isInitial($0) && !(48...57).contains($0) && $0 != 45 && $0 != 39
    }
    return !hasOtherByte && (text.utf8.count > 7 || !keywords.contains(text))
  }

  /// Returns whether the byte is a letter or an underscore.
  private static func isInitial(_ byte: UInt8) -> Bool {
    (97...122).contains(byte) || (65...90).contains(byte) || byte == 95
  }

  /// Writes the inside of `"…"`. Line feeds and carriage returns are escaped as well: unescaped, Nix
  /// reads CR LF as LF.
  static func appendEscaped(_ text: String, to output: inout [UInt8]) {
    let needsEscapes = text.utf8.contains {
      $0 < 32 || $0 == UInt8(ascii: "\"") || $0 == UInt8(ascii: "\\") || $0 == UInt8(ascii: "$")
    }
    guard needsEscapes else { return output.append(text: text) }
    var isDollar = false
    for byte in text.utf8 {
      switch byte {
      case UInt8(ascii: "\""), UInt8(ascii: "\\"):
        output.append(UInt8(ascii: "\\"))
        output.append(byte)
      case UInt8(ascii: "\n"): output += "\\n".utf8
      case UInt8(ascii: "\r"): output += "\\r".utf8
      case UInt8(ascii: "\t"): output += "\\t".utf8
      case UInt8(ascii: "{") where isDollar:
        // The dollar is written already: put the backslash before it.
        output.removeLast()
        output += "\\${".utf8
      default: output.append(byte)
      }
      isDollar = byte == UInt8(ascii: "$")
    }
  }

  /// Whether a string is written as `''` lines; what is interpolated counts as a word.
  static func suitsLines(_ parts: [NixStringPart]) -> Bool {
    guard case .literal(let last)? = parts.last, last.utf8.last == 10 else { return false }
    if parts.count == 1 { return suitsLines(last) }
    return suitsLines(
      parts.map { part in
        if case .literal(let text) = part { text } else { "x" }
      }.joined())
  }

  /// Whether it may be written as `''` lines and be read back unchanged: some lines, each ended by a
  /// line feed; printable but for that; no quote that would need care (`''`, `'$`); and a line that
  /// begins at the margin, since Nix strips what all lines are indented by.
  static func suitsLines(_ text: String) -> Bool {
    let bytes = text.utf8
    guard bytes.last == 10, bytes.count > 1 else { return false }
    var previous: UInt8 = 10
    var touchesMargin = false
    var isBlank = false
    for byte in bytes {
      if byte == 10 {
        if isBlank { return false }
      } else if byte < 32 || byte == 127 {
        return false
      } else if previous == 10 {
        isBlank = byte == 32
        touchesMargin = touchesMargin || !isBlank
      } else if byte != 32 {
        isBlank = false
      }
      if previous == 39, byte == 39 || byte == 36 { return false }
      previous = byte
    }
    return touchesMargin
  }

  /// Writes the inside of a line of `''…''`.
  static func appendLine(_ line: ArraySlice<UInt8>, to output: inout [UInt8]) {
    guard line.contains(UInt8(ascii: "$")) else {
      output += line
      return
    }
    var previous: UInt8 = 0
    for byte in line {
      if byte == UInt8(ascii: "{"), previous == UInt8(ascii: "$") {
        output.removeLast()
        output += "''${".utf8
      } else {
        output.append(byte)
      }
      previous = byte
    }
  }
}
