internal import Diagnostics
internal import FleetModel
internal import NodeUnits
internal import SystemdUnits
internal import UnitGraphs
internal import UnitLint

/// Lints the units and drop-ins that a node's services have in `files`, together with the node's generated units.
struct ShippedUnitLint {
  private var systemEntries: [UnitFolderEntry] = []
  private var userEntries: [UnitFolderEntry] = []

  mutating func addFile(at location: UnitSearchPath.Location, bytes: [UInt8], source: SourceID) {
    let entry = UnitFolderEntry(
      path: location.relativePath, content: .file(bytes), source: source, layer: location.rank)
    if location.isForUsers { userEntries.append(entry) } else { systemEntries.append(entry) }
  }

  /// Returns the findings about the added files. Each has its span in one of them.
  func findings(on node: Node, settings: LintSettings) -> [Diagnostic] {
    var findings: [Diagnostic] = []
    if !systemEntries.isEmpty {
      let generated = (NodeUnits.units(for: node).value ?? []) + NodeUnitLint.dropIns(of: node)
      // The marks keep the profiles' sources out of the findings, where they would be taken for the added files.
      let marked = MarkedUnits(generated, of: node)
      findings += Self.lint(systemEntries, beside: marked.files, settings: settings, stock: .standard)
    }
    if !userEntries.isEmpty {
      findings += Self.lint(userEntries, beside: [], settings: settings, stock: .user)
    }
    return findings.filter { !settings.isUnaskedTaste($0.code) }
  }

  private static func lint(
    _ entries: [UnitFolderEntry], beside generated: [UnitFile], settings: LintSettings, stock: StockKnowledge
  ) -> [Diagnostic] {
    let sources = Set(entries.map(\.source))
    // The node's packages may bring any other unit.
    var knowledge = stock.amongOthers
    knowledge.isInSystemDirectory = knowledge.manager == .system
    let report = UnitLint.run(
      UnitSet(entries: entries, generated: generated), asked: sources, settings, stock: knowledge)
    return report.diagnostics.compactMap { finding in
      // A cycle may be reported in a generated unit, although a step in one of the files closes it.
      let spans = [finding.span].compactMap(\.self) + (finding.isPath ? finding.related.map(\.span) : [])
      guard let span = spans.first(where: { sources.contains($0.source) }) else { return nil }
      var finding = finding
      finding.span = span
      return finding
    }
  }
}
