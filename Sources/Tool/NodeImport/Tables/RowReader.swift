internal import Diagnostics
internal import FleetModel
internal import FleetRules
internal import Profiles

/// Decides which rows of a table are nodes, and whether their cells are under the right headers.
struct RowReader {
  private static let totals: Set<String> = ["total", "totals", "subtotal", "sum", "count", "summe", "gesamt"]

  private let table: Table
  private let names: ColumnNames
  private let networks: [Network]
  private let columns: [(key: Int, value: Column)]
  /// Up to the last cell with a title.
  private let width: Int
  /// The columns for passwords in which some row has one, also those that are not read.
  private let passwords: [Int]

  init(_ table: Table, names: ColumnNames, networks: [Network]) {
    (self.table, self.names, self.networks) = (table, names, networks)
    columns = table.columns.sorted { $0.key < $1.key }
    width = (table.header.cells.keys.max() ?? 0) + 1
    passwords = table.header.cells.filter { column, title in
      let word: String = title.text.lowercased()
      let isSecret: Bool =
        table.columns[column] == .password || ["pass", "pwd", "kennwort"].contains { word.contains($0) }
      return isSecret && table.rows.contains { $0.cells[column] != nil }
    }.keys.sorted()
  }

  var nodes: Checked<[NodeValues]> {
    var (nodes, report): ([NodeValues], Report) = ([], Report())
    for row in table.rows where row.cells.count > 1 || row.cells[0]?.text.first != "#" {
      do throws(Diagnostic) {
        if row.number < table.header.number {
          try requireTitle(row)
        } else if try !isHeader(row) {
          try requireAlignment(of: row)
          let node: Checked<NodeValues> = values(of: row)
          report.merge(node.report)
          guard let value = node.value else { continue }
          try requirePasswords(in: row)
          nodes.append(value)
        }
      } catch {
        report.add(error)
      }
    }
    if nodes.isEmpty, !report.hasErrors {
      report.add(
        table.place(table.header, 0).finding(
          ImportRules.notATable, "no node follows this header", help: "export the table again, with its rows")
      )
    }
    return Checked(nodes, report)
  }

  private func broken(_ row: Row, _ column: Int, _ message: String, help: String) -> Diagnostic {
    table.place(row, column).finding(ImportRules.brokenRow, message, help: help)
  }

  /// Sorting a sheet may move its header among the nodes.
  private func requireTitle(_ row: Row) throws(Diagnostic) {
    guard let node = values(of: row).value, !node.values.isEmpty,
      node.name.description.contains(where: \.isNumber) || hasAddress(row)
    else { return }
    throw broken(
      row, 0, "a node is above the header, which is row \(table.header.number)",
      help: "move the header above all nodes")
  }

  /// Pages and joined files repeat the header.
  private func isHeader(_ row: Row) throws(Diagnostic) -> Bool {
    guard !hasAddress(row) else { return false }
    let found: [Int: Column] = names.columns(of: row)
    guard found != table.columns, found.count > 1, found.values.contains(.name) else {
      return found == table.columns
    }
    throw broken(
      row, 0, "another header begins here, with other columns than row \(table.header.number)",
      help: "save each table as a file of its own, and name them all")
  }

  /// Only an address shows by itself that it is in the right column.
  private func isAddress(_ row: Row, _ column: Int) -> Bool {
    row.cells[column].map { NodeValue.isAddress($0.text) } ?? false
  }

  private func hasAddress(_ row: Row) -> Bool { columns.contains { isAddress(row, $0.key) } }

  private func requireAlignment(of row: Row) throws(Diagnostic) {
    if width > 1, row.cells.count == 1, let text = row.cells[0]?.text,
      text.count(where: { ",;\t|".contains($0) }) >= width - 1
    {
      throw broken(
        row, 0, "the whole row is in one cell",
        help: "separate its cells in the same way as those of the header")
    }
    if let column = row.brokenColumn {
      throw broken(
        row, column, "the cell begins with a quotation mark, and does not end with one",
        help: "enclose the whole cell in quotation marks, and double those inside it")
    }
    if let column = row.cells.keys.filter({ $0 >= width }).min() {
      throw broken(
        row, column, "the row has a value behind the last column of the header, so its cells may be shifted",
        help: "put quotation marks around a cell that contains the separator, or give this column a header")
    }
    let filled: [Int] = columns.map { $0.key }.filter { row.cells[$0] != nil }
    if row.width < width, let last = filled.last, !isAddress(row, last) || row.width <= columns.last?.key ?? 0
    {
      throw broken(
        row, row.width, "the row has \(row.width) of the header's \(width) cells, so they may be shifted",
        help: "write a separator for each empty cell, or remove the row if it is not a node")
    }
  }

  private func requirePasswords(in row: Row) throws(Diagnostic) {
    for column in passwords where row.cells[column] == nil {
      let beside: [Int] = [column - 1, column + 1].filter {
        table.columns[$0] != nil && row.cells[$0].map(CellReader.isPlaceholder) == false
          && (table.columns[$0] != .name || !hasAddress(row))
      }
      guard let other = beside.first(where: { !isAddress(row, $0) }) else { continue }
      throw broken(
        row, column, "the password is missing, and may have slipped into column \(other + 1)",
        help: "move the cells under their headers, or write - if the node has no password")
    }
  }

  /// Nothing for a row whose cells are all in columns that are ignored.
  private func values(of row: Row) -> Checked<NodeValues> {
    var (named, values, secrets): ([NodeValues], [NodeValue], [BMCPassword]) = ([], [], [])
    var report: Report = Report()
    for (index, column) in columns {
      guard let cell = row.cells[index], !CellReader.isPlaceholder(cell) else { continue }
      let reader: CellReader = CellReader(cell: cell, source: table.place(row, index))
      do throws(Diagnostic) {
        switch column {
        case .name: named.append(NodeValues(name: try reader.name(), source: reader.source))
        case .address: values.append(try reader.address(in: networks))
        case .key(let key): values.append(try reader.value(of: key, networks))
        case .password:
          secrets.append(
            try reader.password(isPadded: table.header.cells[index].map { $0.raw != $0.text } == true))
        }
      } catch {
        report.add(error)
      }
    }
    guard !report.hasErrors, named.count + values.count + secrets.count > 0 else {
      return Checked(nil, report)
    }
    do throws(Diagnostic) {
      var node: NodeValues = try only(of: named, in: row)
      (node.values, node.passwords) = (values, secrets)
      return Checked(node)
    } catch {
      return Checked(nil, Report(error))
    }
  }

  private func only(of named: [NodeValues], in row: Row) throws(Diagnostic) -> NodeValues {
    guard let node = named.first else {
      throw broken(
        row, columns.first { $0.value == .name }?.key ?? 0, "the row has values, but no name of a node",
        help: "write the name into each row, also where cells were merged")
    }
    if let other = named.first(where: { $0.name != node.name }) {
      throw other.source.finding(
        ImportRules.contradiction, "the name differs from that in \(node.source)",
        help: "choose one of the columns with --column HEADER=node")
    }
    let name: String = node.name.description
    let isHeading: Bool = row.cells.count == 1 && columns.count > 1 && !name.contains(where: \.isNumber)
    guard isHeading || Self.totals.contains(name) && !hasAddress(row)
    else {
      return node
    }
    throw node.source.finding(
      ImportRules.brokenRow, "the row looks like a heading or a total, and not like a node",
      help: "remove the row, or add the node's address")
  }
}
