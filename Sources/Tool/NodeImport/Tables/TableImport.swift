public import Diagnostics
internal import FleetRules
internal import Host

/// `import csv`.
extension FleetImport {
  /// - Parameter paths: `-` is standard input.
  public mutating func read(tables paths: [String], names: ColumnNames) throws(CommandFailure) {
    var (nodes, headers): ([NodeValues], [Row]) = ([], [])
    for path in paths {
      let shown: String = path == "-" ? "standard input" : path
      let source: SourceID = findings.register(shown)
      let bytes: [UInt8] = try Self.bytes(of: path)
      do throws(TableText.Refusal) {
        let table: Table = try Table(bytes, names: names, source: source)
        findings.texts[source] = table.outline
        headers.append(table.header)
        if !table.ignored.isEmpty { ignored.append((shown, table.ignored)) }
        let read: Checked<[NodeValues]> = RowReader(table, names: names, networks: networks).nodes
        findings.report.merge(read.report)
        nodes += read.value ?? []
      } catch {
        let start: Span = Span(source: source, start: 0, end: 0)
        findings.report.add(Diagnostic(ImportRules.notATable, error.message, at: start, help: error.help))
      }
    }
    if headers.count == paths.count, let header = names.unused(by: headers).first {
      let others: [String] = ignored.flatMap { $0.columns }
      throw .usage(
        "no table has the header \(header), which --column names",
        help: others.isEmpty ? "remove that option" : "name one of: " + others.abridged(to: 20))
    }
    if let role { for index in nodes.indices { nodes[index].values.append(role) } }
    try add(nodes)
  }

  private static func bytes(of path: String) throws(CommandFailure) -> [UInt8] {
    guard path != "-" || !HostTerminal.isTerminal(0) else {
      throw .usage("standard input is a terminal", help: "name the table's file, or pipe the table in")
    }
    do throws(HostError) {
      return try path == "-"
        ? HostStream.readStandardInput(limit: Table.byteLimit)
        : HostFile.readStream(path, limit: Table.byteLimit)
    } catch {
      guard error.isLackOfSpace else { throw .environment(error) }
      throw CommandFailure(
        status: .findings,
        message: "\(error.path) is larger than \(Table.byteLimit >> 20) MiB, the limit of a table",
        help: "split it into several files, or remove the columns that are not imported")
    }
  }
}
