import Diagnostics
import YAMLSources

@testable import NodeImport

/// The way from a CSV file to the values of node files.
enum FuzzedTable {
  private static let sample = """
    sep=;
    Rack 1
    Name;Serial;MAC;addresses.lan;BMC;BMC password;roles;power.system;Remark\r
    n1;="0012";52-54-00-00-01-0A;10.1.0.11/24;[fd00::1]:443;"a;""b";"a, b";{x: 'y'} \\ #;"two
    lines"
    ;;;
    n2;5.2E+11;—;dhcp;bmc2;-;;null;
    """

  static let seeds: [[UInt8]] = [
    Array(sample.utf8), sample.utf16.flatMap { [UInt8($0 & 255), UInt8($0 >> 8)] },
    Array("Device,IP Address\nn1,10.1.0.11".utf8),
  ]

  static func check(_ bytes: [UInt8]) {
    let source = SourceID(index: 0)
    guard let names = try? ColumnNames([]), let table = try? Table(bytes, names: names, source: source) else {
      return
    }
    let read = RowReader(table, names: names, networks: []).nodes
    precondition(read.value?.isEmpty == false || read.report.hasErrors, "a table gives nodes or a cause")
    for finding in read.report.diagnostics {
      precondition(finding.span.map { $0.end <= table.outline.count } == true, "a finding is at a cell")
    }
    for value in (read.value ?? []).flatMap({ $0.values }) {
      // An import refuses what cannot be read again.
      guard let tree = YAMLDocument.parse(Array("[\(value.yaml)]".utf8), source: source).value else {
        continue
      }
      precondition(words(of: tree) == value.words, "a cell stays text")
    }
  }

  private static func words(of node: YAMLNode) -> [String] {
    switch node.content {
    case .scalar(let text, _): node.isNull ? [] : [text]
    case .sequence(let elements): elements.flatMap(words)
    case .mapping: []
    }
  }
}
