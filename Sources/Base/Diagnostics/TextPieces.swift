extension StringProtocol {
  /// Returns the pieces between the occurrences of an ASCII character.
  ///
  /// The standard library's `split` looks for whole characters, which is much slower, and treats `\r\n` as one.
  @inlinable public func pieces(at separator: Unicode.Scalar, omitEmpty: Bool = true) -> [Substring] {
    let separator = UInt8(ascii: separator)
    return utf8.split(omittingEmptySubsequences: omitEmpty) { $0 == separator }.map {
      Substring(self[$0.startIndex..<$0.endIndex])
    }
  }

  /// The words between spaces and control characters, such as tabs and line breaks.
  @inlinable public var spaceSeparatedWords: [String] {
    utf8.split { $0 <= UInt8(ascii: " ") }.map { String(decoding: $0, as: UTF8.self) }
  }
}
