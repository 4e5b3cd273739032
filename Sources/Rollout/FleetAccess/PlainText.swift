/// Text of a node's programs without escape sequences, and without control characters but newline and tab.
public enum PlainText {
  public static func sanitized(_ text: String) -> String {
    if text.utf8.allSatisfy({ (32..<127).contains($0) }) { return text }
    var plain = String.UnicodeScalarView()
    var rest = text.unicodeScalars[...]
    while let scalar = rest.popFirst() {
      if scalar == "\u{1b}" {
        rest = after(sequence: rest)
      } else if scalar == "\n" || scalar == "\t" || !isControl(scalar) {
        plain.append(scalar)
      }
    }
    return String(plain)
  }

  private static func isControl(_ scalar: Unicode.Scalar) -> Bool {
    scalar.properties.isBidiControl
      || [.control, .lineSeparator, .paragraphSeparator].contains(scalar.properties.generalCategory)
  }

  /// What follows a colour or a move (CSI), or a title or a link (OSC). A sequence without an end hides nothing.
  private static func after(sequence: Substring.UnicodeScalarView) -> Substring.UnicodeScalarView {
    if sequence.first == "[" {
      let end = sequence.dropFirst().drop { (0x20...0x3f).contains($0.value) }
      if let last = end.first, (0x40...0x7e).contains(last.value) { return end.dropFirst() }
    } else if sequence.first == "]" {
      let end = sequence.drop { $0.value >= 0x20 }
      if end.first == "\u{7}" { return end.dropFirst() }
      if end.starts(with: "\u{1b}\\".unicodeScalars) { return end.dropFirst(2) }
    }
    return sequence
  }
}
