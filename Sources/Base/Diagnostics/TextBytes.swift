extension String.UTF8View {
  /// Returns whether any byte satisfies a predicate.
  ///
  /// It reads the bytes in place. The standard library's method asks the string for one byte at a time.
  @inlinable public func contains(where predicate: (UInt8) -> Bool) -> Bool {
    let bytes = span
    for index in bytes.indices where predicate(bytes[index]) { return true }
    return false
  }
}

extension [UInt8] {
  /// Appends a text's UTF-8 in one copy, which is faster than appending `utf8`.
  @inlinable public mutating func append(text: String) {
    var text = text
    text.withUTF8 { unsafe append(contentsOf: $0) }
  }

  /// Appends a number's decimal digits.
  public mutating func append(decimal number: Int) {
    guard number >= 0 else { return append(text: String(number)) }
    if number >= 10 { append(decimal: number / 10) }
    append(UInt8(ascii: "0") + UInt8(number % 10))
  }

  /// Appends a text's UTF-8, with a replacement for each byte for which `escape` returns one.
  @inlinable public mutating func append(text: String, escaping escape: (UInt8) -> String?) {
    guard text.utf8.contains(where: { escape($0) != nil }) else { return append(text: text) }
    for byte in text.utf8 {
      if let replacement = escape(byte) { append(text: replacement) } else { append(byte) }
    }
  }
}
