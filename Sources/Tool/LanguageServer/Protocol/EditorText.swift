internal import Diagnostics
internal import Encodings

/// What an editor counts in a line.
enum PositionEncoding: String {
  case utf8 = "utf-8"
  case utf16 = "utf-16"
  case utf32 = "utf-32"

  /// What a byte of UTF-8 adds to the count. A character counts at its first byte.
  fileprivate func units(of byte: UInt8) -> Int {
    if self == .utf8 { return 1 }
    if byte & 0xc0 == 0x80 { return 0 }
    return self == .utf16 && byte >= 0xf0 ? 2 : 1
  }
}

/// A text with its lines as the protocol counts them: from 0, and ended by LF, CRLF or CR.
struct EditorText {
  private static let stride = 256

  let bytes: [UInt8]
  private let encoding: PositionEncoding
  private var lineStarts: [Int]
  /// The count before every 256th byte: a position costs the same on a line of any length.
  private var counts = [0]

  /// - Parameter isFromDisk: Editors drop the byte order mark of a file that they open.
  init(_ bytes: [UInt8], _ encoding: PositionEncoding, isFromDisk: Bool = false) {
    self.bytes = bytes
    self.encoding = encoding
    lineStarts = [isFromDisk ? bytes.byteOrderMarkLength : 0]
    var count = 0
    for (offset, byte) in bytes.enumerated() {
      count += encoding.units(of: byte)
      let next = offset + 1
      if next % Self.stride == 0 { counts.append(count) }
      if byte == 10 || byte == 13 && (next == bytes.count || bytes[next] != 10) { lineStarts.append(next) }
    }
  }

  /// The line break of its first line.
  var lineBreak: String {
    lineStarts.count > 1 && bytes[..<lineStarts[1]].suffix(2) == [13, 10] ? "\r\n" : "\n"
  }

  func range(of range: Range<Int>) -> JSONValue {
    .object(["start": position(of: range.lowerBound), "end": position(of: range.upperBound)])
  }

  /// The byte at a position. Past the end of a line or of the text it is that end, inside a character its start.
  func offset(of position: JSONValue?) throws(Refusal) -> Int {
    guard let line = position?["line"]?.number, var left = position?["character"]?.number, line >= 0,
      left >= 0
    else { throw .needs("a position with line and character") }
    guard line < lineStarts.count else { return bytes.count }
    var offset = lineStarts[line]
    while offset < bytes.count, bytes[offset] != 10, bytes[offset] != 13 {
      left -= encoding.units(of: bytes[offset])
      if left < 0 { break }
      offset += 1
    }
    while offset > lineStarts[line], offset < bytes.count, bytes[offset] & 0xc0 == 0x80 { offset -= 1 }
    return offset
  }

  private func position(of offset: Int) -> JSONValue {
    let offset = min(max(offset, lineStarts[0]), bytes.count)
    let line = lineStarts.partitioningIndex { $0 > offset } - 1
    let character = count(before: offset) - count(before: lineStarts[line])
    return .object(["line": .integer(line), "character": .integer(character)])
  }

  private func count(before offset: Int) -> Int {
    let block = offset / Self.stride
    return bytes[(block * Self.stride)..<offset].reduce(counts[block]) { $0 + encoding.units(of: $1) }
  }
}
