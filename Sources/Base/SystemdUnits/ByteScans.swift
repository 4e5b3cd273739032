public import Diagnostics

/// Scans of a text's bytes that take the place of the standard library's. Those ask the string for one byte at a time,
/// and rules scan every value of every unit.
extension String.UTF8View {
  /// Whether a byte is in the text.
  @inlinable public func contains(_ byte: UInt8) -> Bool { contains { $0 == byte } }

  /// Whether some bytes are in the text, one after the other.
  public func contains(run: String.UTF8View) -> Bool {
    let bytes = span
    let wanted = run.span
    guard wanted.count <= bytes.count else { return false }
    for start in 0...(bytes.count - wanted.count) {
      var matched = 0
      while matched < wanted.count, bytes[start + matched] == wanted[matched] { matched += 1 }
      if matched == wanted.count { return true }
    }
    return false
  }
}
