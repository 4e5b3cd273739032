internal import Diagnostics

/// The rows of a CSV file, and the one among them that is its header.
struct Table {
  static let byteLimit: Int = 16 << 20
  static let rowLimit: Int = 50_000
  /// How many rows that are not empty are searched for the header.
  private static let titleLimit: Int = 100

  let header: Row
  let columns: [Int: Column]
  /// All others that are not empty, with those above the header.
  private(set) var rows: [Row] = []
  /// A line for each row and a character for each cell. Findings point into this, so they never see a password.
  private(set) var outline: [UInt8] = []
  private var starts: [Int: Int] = [:]
  private let source: SourceID

  init(_ bytes: [UInt8], names: ColumnNames, source: SourceID) throws(TableText.Refusal) {
    let text: [UInt8] = try TableText.decode(bytes)
    let found: (row: Row, separator: UInt8) = try Self.header(in: text, names)
    (header, columns, self.source) = (found.row, names.columns(of: found.row), source)
    var number: Int = 1
    for row in RowScanner(text, separator: found.separator) {
      outline += repeatElement(UInt8(10), count: row.number - number)
      (starts[row.number], number) = (outline.count, row.number)
      outline += repeatElement(UInt8(44), count: row.width)
      if row.number != header.number { rows.append(row) }
      guard rows.count <= Self.rowLimit else {
        throw TableText.Refusal(
          message: "the table has more than \(Self.rowLimit) rows", help: "split it into several files")
      }
    }
  }

  /// The first row with a column of names and another known one, or else the first with a column of names.
  private static func header(in text: [UInt8], _ names: ColumnNames) throws(TableText.Refusal) -> (
    row: Row, separator: UInt8
  ) {
    let line: [UInt8] = text.prefix { $0 != 10 }.filter { $0 < 128 && $0 != 34 && $0 != 32 }
    let isStated: Bool = line.count > 4 && line.starts(with: "sep=".utf8)
    var found: [(row: Row, separator: UInt8, isSure: Bool)] = []
    var isEmpty: Bool = true
    for separator in (isStated ? [line[4]] : []) + Array(",;\t|".utf8) {
      for row in RowScanner(text, separator: separator).prefix(titleLimit) {
        isEmpty = false
        let columns: [Int: Column] = names.columns(of: row)
        guard columns.values.contains(.name) else { continue }
        found.append((row, separator, columns.count > 1))
        if columns.count > 1 { break }
      }
    }
    if let best = found.first(where: { $0.isSure }) ?? found.first { return (best.row, best.separator) }
    guard !isEmpty else { throw TableText.Refusal(message: "the file is empty") }
    throw TableText.Refusal(
      message: "the table has no header with a column Name, Hostname or Device",
      help: "name the column of the nodes' names with --column HEADER=node; "
        + "cells are separated by commas, semicolons or tabs")
  }

  /// A row with one known word and some digits may as well be a node's, with its password.
  func title(of column: Int) -> String? {
    let isSure: Bool =
      columns.count > 1 || columns[column] != nil
      || !header.cells.values.contains { $0.text.contains(where: \.isNumber) }
    guard isSure, let text = header.cells[column]?.text else { return nil }
    return String(
      text.unicodeScalars.prefix { $0 != "\n" }.filter { $0.properties.generalCategory != .control }.prefix(
        40
      )
      .map { Character($0) })
  }

  /// The titles of the columns that are not read.
  var ignored: [String] {
    header.cells.keys.filter { columns[$0] == nil }.sorted().map { title(of: $0) ?? "column \($0 + 1)" }
  }

  func place(_ row: Row, _ column: Int) -> ValueSource {
    let start: Int = (starts[row.number] ?? 0) + min(column, row.width)
    return .cell(
      "row \(row.number), column \(column + 1)" + (title(of: column).map { " (\($0))" } ?? ""),
      Span(source: source, start: start, end: start))
  }
}
