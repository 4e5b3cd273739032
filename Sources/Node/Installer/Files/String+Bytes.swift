/// Operations on the bytes of a string, because the kernel and HTTP do not combine characters as Swift does.
extension String {
  /// Returns the parts between the occurrences of an ASCII separator, including empty ones.
  func components(separatedBy separator: Unicode.Scalar) -> [String] {
    Array(utf8).split(separator: UInt8(ascii: separator), omittingEmptySubsequences: false)
      .map { String(decoding: $0, as: UTF8.self) }
  }

  /// Returns the non-empty parts between the occurrences of a byte.
  func fields(separatedBy separator: UInt8) -> [String] {
    Array(utf8).split(separator: separator).map { String(decoding: $0, as: UTF8.self) }
  }

  /// Returns the text after a prefix, or `nil` if the string does not begin with it.
  func removingPrefix(_ prefix: String) -> String? {
    guard utf8.starts(with: prefix.utf8) else { return nil }
    return String(decoding: Array(utf8).dropFirst(prefix.utf8.count), as: UTF8.self)
  }

  /// Returns whether this path is a directory's own, or lies below it.
  func isPath(within directory: String) -> Bool {
    (self + "/").utf8.starts(with: (directory + "/").utf8)
  }
}
