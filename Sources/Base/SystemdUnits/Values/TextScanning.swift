extension StringProtocol {
  /// Whether the text consists of one or more ASCII digits.
  public var isDigits: Bool { !isEmpty && utf8.allSatisfy(\.isDigit) }
}

extension Substring {
  /// Whether the text starts with a slash.
  var isAbsolutePath: Bool { utf8.first == UInt8(ascii: "/") }

  /// The parts between spaces and tabs.
  var words: [Substring] { utf8.split(whereSeparator: \.isBlank).map { Substring($0) } }

  /// Returns the parts between an ASCII separator, including the empty ones.
  func fields(separatedBy separator: Unicode.Scalar) -> [Substring] {
    utf8.split(separator: UInt8(ascii: separator), omittingEmptySubsequences: false).map { Substring($0) }
  }

  /// Returns the parts around the first ASCII separator. Without one, the tail is `nil`.
  func splitOnce(at separator: Unicode.Scalar) -> (head: Substring, tail: Substring?) {
    guard let index = utf8.firstIndex(of: UInt8(ascii: separator)) else { return (self, nil) }
    return (Substring(utf8[..<index]), Substring(utf8[index...].dropFirst()))
  }

  /// Returns whether the text has only ASCII letters, digits and some further characters.
  func isAlphanumeric(or others: String) -> Bool {
    utf8.allSatisfy { $0.isLetter || $0.isDigit || others.utf8.contains($0) }
  }
}

extension UInt8 {
  var isBlank: Bool { self == 0x20 || (0x09...0x0d).contains(self) }
  var isDigit: Bool { (0x30...0x39).contains(self) }
  var isLetter: Bool { (0x61...0x7a).contains(lowercased) }
  var isPrintable: Bool { (0x20...0x7e).contains(self) }
  var lowercased: UInt8 { (0x41...0x5a).contains(self) ? self + 0x20 : self }

  /// The value of a byte that is a digit.
  var digitValue: UInt8 { self - 0x30 }
}

/// Returns the rows of a generated table, each as its words. An indented line continues a row.
public func tableRows(_ table: String) -> [[String]] {
  var rows: [[String]] = []
  for line in table.utf8.split(separator: 0x0a) {
    let words: [String] = line.split(separator: 0x20).map { String(Substring($0)) }
    if line.first == 0x20, !rows.isEmpty { rows[rows.count - 1] += words } else { rows.append(words) }
  }
  return rows
}
