/// Makes lines of the pieces in which output arrives.
struct LineBuffer {
  /// A line that has grown longer is passed on in parts.
  private static let limit = 16 << 20

  private var open: [UInt8] = []

  /// The lines that this piece completes, without their ends.
  mutating func takeLines(afterAppending piece: [UInt8]) -> [[UInt8]] {
    var lines: [[UInt8]] = []
    var rest = piece[...]
    while let end = rest.firstIndex(of: 10) {
      lines.append(open + rest[..<end])
      open = []
      rest = rest[(end + 1)...]
    }
    open += rest
    return open.count > Self.limit ? lines + flush() : lines
  }

  /// The last line, if it had no end.
  mutating func flush() -> [[UInt8]] {
    defer { open = [] }
    return open.isEmpty ? [] : [open]
  }
}
