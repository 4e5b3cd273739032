import Encodings

/// The encodings in which spreadsheets save a table.
enum TableText {
  /// Why some bytes are not the text of a table.
  struct Refusal: Error {
    let message: String
    var help: String = "save the sheet as \"CSV UTF-8\", and import that file"
  }

  private static let formats: [(start: [UInt8], name: String)] = [
    ([0x50, 0x4b, 3, 4], "a workbook such as .xlsx or .ods, or another zip archive"),
    ([0xd0, 0xcf, 0x11, 0xe0], "an .xls workbook, or an encrypted one"),
    (Array("%PDF-".utf8), "a PDF document"),
    ([0x1f, 0x8b], "compressed with gzip"),
  ]

  /// Where Windows-1252 differs from Latin-1: the bytes from 0x80 to 0x9f.
  private static let windows: [UInt16] = Array(
    "€\u{81}‚ƒ„…†‡ˆ‰Š‹Œ\u{8d}Ž\u{8f}\u{90}‘’“”•–—˜™š›œ\u{9d}žŸ".utf16)

  /// The text in UTF-8, with a line feed at the end of every line.
  static func decode(_ bytes: [UInt8]) throws(Refusal) -> [UInt8] {
    if let format = formats.first(where: { bytes.starts(with: $0.start) }) {
      throw Refusal(message: "the file is \(format.name), and not a CSV table")
    }
    guard let text = text(of: bytes), !text.utf8.contains(0) else {
      throw Refusal(message: "the file has NUL bytes, and is not text in UTF-8, UTF-16 or Windows-1252")
    }
    var (lines, previous): ([UInt8], UInt8) = ([], 0)
    for byte in text.utf8 {
      if byte != 10 || previous != 13 { lines.append(byte == 13 ? 10 : byte) }
      previous = byte
    }
    // The end of a file in DOS, which `copy` still writes.
    if lines.last == 26 { lines.removeLast() }
    return lines.last == 10 ? lines : lines + [10]
  }

  private static func text(of bytes: [UInt8]) -> String? {
    let zeros: [Int] = bytes.indices.prefix(4096).filter { bytes[$0] == 0 }
    guard zeros.count > 1 else {
      // A damaged character is refused at its cell, if that is read.
      if bytes.hasByteOrderMark { return String(decoding: bytes, as: UTF8.self) }
      return String(validating: bytes, as: UTF8.self)
        ?? String(
          decoding: bytes.map { (0x80...0x9f).contains($0) ? windows[Int($0) - 0x80] : UInt16($0) },
          as: UTF16.self)
    }
    guard bytes.count.isMultiple(of: 2) else { return nil }
    // Most characters of a table are ASCII, so the zeros are the high bytes, with or without a mark.
    let high: Int = zeros.count { $0.isMultiple(of: 2) } * 2 > zeros.count ? 0 : 1
    let units: [UInt16] = stride(from: 0, to: bytes.count, by: 2).map { (index: Int) -> UInt16 in
      UInt16(bytes[index + high]) << 8 | UInt16(bytes[index + 1 - high])
    }
    return String(validating: units, as: UTF16.self)
  }
}
