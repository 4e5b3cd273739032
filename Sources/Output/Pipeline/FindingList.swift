internal import Diagnostics
internal import Encodings
internal import Reports

/// `report/findings.json`: what a build found about a node. The fleet's page counts findings by it, those of nodes that
/// were built before as well.
enum FindingList {
  static func bytes(of findings: [PageFinding]) -> [UInt8] {
    let members = findings.map { finding in
      JSONValue.object([
        "severity": .string(finding.severity), "code": .string(finding.code),
        "message": .string(finding.message),
        "place": finding.place.isEmpty ? nil : .string(finding.place),
        "help": finding.help.isEmpty ? nil : .string(finding.help),
      ])
    }
    return JSONValue.object([
      "version": .integer(1), "warning": .integer(findings.count { $0.severity == "warning" }),
      "note": .integer(findings.count { $0.severity == "note" }), "findings": .array(members),
    ]).pretty
  }

  /// What the fleet's page says of a node with this list.
  static func entry(_ bytes: [UInt8]) -> FleetPage.Entry? {
    guard let list = try? JSONReader.parse(bytes), let warnings = list["warning"]?.number,
      let notes = list["note"]?.number
    else { return nil }
    return FleetPage.Entry(hasPage: true, warnings: warnings, notes: notes)
  }
}

extension PageFinding {
  /// - Parameter place: Names a line of the profile.
  init(_ diagnostic: Diagnostic, place: (Span) -> String?) {
    self.init(
      severity: diagnostic.severity.rawValue, code: diagnostic.code.description, message: diagnostic.message,
      place: diagnostic.span.flatMap(place) ?? "", help: OfferedCommand.anywhere(in: diagnostic.help ?? ""),
      node: diagnostic.node ?? "")
  }
}
