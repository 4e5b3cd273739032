internal import FleetAccess

/// Rows with aligned columns, two spaces apart.
enum TextTable {
  static func text(_ rows: [[String]]) -> String {
    // Cells may hold text from nodes, which must not control the terminal or begin another row.
    let rows = rows.map { $0.map(terminalSafe) }
    let widths = (0..<(rows.first?.count ?? 0)).map { column in rows.map { $0[column].count }.max() ?? 0 }
    return rows.map { row in
      var line = "  "
      for (cell, width) in zip(row, widths) {
        line += cell + String(repeating: " ", count: width - cell.count + 2)
      }
      while line.last == " " { line.removeLast() }
      return line + "\n"
    }.joined()
  }
}
