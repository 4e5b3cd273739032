/// Makes the output of programs safe to print on a terminal.
public enum PlainText {
  private static let escape: Unicode.Scalar = "\u{1b}"
  private static let bell: Unicode.Scalar = "\u{7}"
  private static let stringTerminator: String = "\u{1b}\\"
  private static let printableASCII: Range<UInt8> = 32..<127
  /// The bytes between the start of a control sequence (CSI) and its final byte.
  private static let parameterBytes: ClosedRange<UInt32> = 0x20...0x3f
  private static let finalBytes: ClosedRange<UInt32> = 0x40...0x7e

  /// Returns the text without escape sequences, and without control characters other than newline and tab.
  public static func sanitized(_ text: String) -> String {
    if text.utf8.allSatisfy({ printableASCII.contains($0) }) { return text }
    var plain = String.UnicodeScalarView()
    var rest = text.unicodeScalars[...]
    while let scalar = rest.popFirst() {
      if scalar == escape {
        rest = droppingEscapeSequence(from: rest)
      } else if scalar == "\n" || scalar == "\t" || !isControl(scalar) {
        plain.append(scalar)
      }
    }
    return String(plain)
  }

  /// Returns whether a scalar is a control character, separates lines or changes the direction of text.
  private static func isControl(_ scalar: Unicode.Scalar) -> Bool {
    scalar.properties.isBidiControl
      || [.control, .lineSeparator, .paragraphSeparator].contains(scalar.properties.generalCategory)
  }

  /// Returns the text without its leading CSI sequence (a colour or a cursor move) or OSC sequence (a title
  /// or a link). An unterminated sequence is kept, so that it cannot hide text.
  ///
  /// - Parameter text: The text that follows an escape character.
  private static func droppingEscapeSequence(from text: Substring.UnicodeScalarView)
    -> Substring.UnicodeScalarView
  {
    if text.first == "[" {
      let rest = text.dropFirst().drop { parameterBytes.contains($0.value) }
      if let terminator = rest.first, finalBytes.contains(terminator.value) { return rest.dropFirst() }
    } else if text.first == "]" {
      let rest = text.drop { $0 >= " " }
      if rest.first == bell { return rest.dropFirst() }
      if rest.starts(with: stringTerminator.unicodeScalars) {
        return rest.dropFirst(stringTerminator.unicodeScalars.count)
      }
    }
    return text
  }
}
