internal import FleetAccess

/// Splits output that arrives in chunks into lines.
struct LineBuffer {
  /// A line that grows beyond this many bytes is returned in parts.
  private static let maximumLineLength: Int = 16 << 20

  private var partialLine: [UInt8] = []

  /// Appends a chunk, then removes and returns the complete lines, without their newlines.
  mutating func takeLines(afterAppending chunk: [UInt8]) -> [[UInt8]] {
    var lines: [[UInt8]] = []
    var rest = chunk[...]
    while let end = rest.firstIndex(of: .newline) {
      lines.append(partialLine + rest[..<end])
      partialLine = []
      rest = rest[(end + 1)...]
    }
    partialLine += rest
    return partialLine.count > Self.maximumLineLength ? lines + flush() : lines
  }

  /// Empties the buffer, and returns the unterminated last line if there is one.
  mutating func flush() -> [[UInt8]] {
    defer { partialLine = [] }
    return partialLine.isEmpty ? [] : [partialLine]
  }
}
