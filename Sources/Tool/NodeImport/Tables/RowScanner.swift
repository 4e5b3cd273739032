import Encodings

/// A row of a table.
struct Row {
  struct Cell {
    /// Without its quotation marks.
    let raw: String
    /// The same without blanks and invisible characters around it.
    let text: String
    /// Whether it was written as `="0012"`, which a spreadsheet never takes for a number.
    let isMarkedAsText: Bool

    init(_ written: String) {
      let text: String = Self.trimmed(written)
      isMarkedAsText = text.utf8.count > 2 && text.hasPrefix("=\"") && text.hasSuffix("\"")
      raw = isMarkedAsText ? String(text.dropFirst(2).dropLast()).replacing("\"\"", with: "\"") : written
      self.text = isMarkedAsText ? Self.trimmed(raw) : text
    }

    private static func trimmed(_ text: String) -> String {
      let scalars: String.UnicodeScalarView = text.unicodeScalars
      let isVisible: (Unicode.Scalar) -> Bool = {
        !$0.properties.isWhitespace && $0.properties.generalCategory != .format
      }
      guard let first = scalars.firstIndex(where: isVisible), let last = scalars.lastIndex(where: isVisible)
      else { return "" }
      return String(scalars[first...last])
    }
  }

  /// From 1, as a spreadsheet counts: a line break in a cell does not begin a row.
  let number: Int
  /// Those that are not empty, by their column from 0.
  var cells: [Int: Cell] = [:]
  /// With the empty cells.
  var width: Int = 0
  /// The first column whose quotation marks do not enclose its cell.
  var brokenColumn: Int?
}

/// The rows of a text that are not empty, as RFC 4180 describes them.
struct RowScanner: Sequence, IteratorProtocol {
  /// A spreadsheet has no more. Further cells only count towards a row's width.
  static let columnLimit: Int = 16_384

  private let text: [UInt8]
  private let separator: UInt8
  private var offset: Int = 0
  private var number: Int = 0

  /// - Parameter text: As `TableText` decodes it.
  init(_ text: [UInt8], separator: UInt8) { (self.text, self.separator) = (text, separator) }

  mutating func next() -> Row? {
    while offset < text.count {
      number += 1
      var row: Row = Row(number: number)
      // Files that were joined have a byte order mark before each header.
      offset += text[offset...].byteOrderMarkLength
      repeat {
        let (bytes, isWhole): ([UInt8], Bool) = cell()
        if !isWhole { row.brokenColumn = row.brokenColumn ?? row.width }
        if !bytes.isEmpty, row.cells.count < Self.columnLimit {
          let cell: Row.Cell = Row.Cell(String(decoding: bytes, as: UTF8.self))
          if !cell.text.isEmpty { row.cells[row.width] = cell }
        }
        row.width += 1
        offset += 1
      } while text[offset - 1] == separator
      if !row.cells.isEmpty { return row }
    }
    return nil
  }

  /// Reads up to the next separator or line end. A cell with a stray quotation mark ends there too, so it hides no row.
  private mutating func cell() -> (bytes: [UInt8], isWhole: Bool) {
    let (start, first): (Int, Int) = (offset, skippingSpaces(from: offset))
    let isQuoted: Bool = text[first] == 34
    if isQuoted, let found = quoted(after: first) {
      offset = found.end
      return (found.bytes, true)
    }
    while !isEnd(offset) { offset += 1 }
    return (Array(text[start..<offset]), !isQuoted)
  }

  private func quoted(after opening: Int) -> (bytes: [UInt8], end: Int)? {
    var (bytes, start): ([UInt8], Int) = ([], opening + 1)
    while let mark = text[start...].firstIndex(of: 34) {
      bytes += text[start..<mark]
      guard text[mark + 1] == 34 else {
        let end: Int = skippingSpaces(from: mark + 1)
        return isEnd(end) ? (bytes, end) : nil
      }
      bytes.append(34)
      start = mark + 2
    }
    return nil
  }

  private func isEnd(_ index: Int) -> Bool { text[index] == separator || text[index] == 10 }

  private func skippingSpaces(from start: Int) -> Int { text[start...].firstIndex { $0 != 32 } ?? start }
}
