public import Diagnostics
public import FleetModel
internal import NodeUnits
public import SystemdUnits
public import UnitGraphs
public import UnitLint

/// Lints a node's generated units, and the drop-ins that its services add to the units of packages.
public enum NodeUnitLint {
  /// Returns the node's drop-ins. Each also enables its unit, which on the node the installer does.
  public static func dropIns(of node: Node) -> [UnitFile] {
    (NodeUnits.dropIns(for: node).value ?? []).map { dropIn in
      var enabled = dropIn
      enabled.sections.append(
        .init("Install", [.init("WantedBy", "multi-user.target", .standard("existing-unit"))]))
      return enabled
    }
  }

  /// Returns the findings at the lines of the profiles, with help that names their keys.
  ///
  /// - Parameter files: The node's units and drop-ins.
  public static func report(
    on files: [UnitFile], of node: Node, settings: LintSettings, stock: StockKnowledge
  ) -> Report {
    let marked = MarkedUnits(files, of: node)
    return marked.restate(findings(in: marked.files, of: node, settings: settings, stock: stock))
  }

  private static func findings(
    in files: [UnitFile], of node: Node, settings: LintSettings, stock: StockKnowledge
  ) -> Report {
    let units = files.filter { !$0.isDropIn }
    var report = UnitLint.run(generated: units, settings, stock: stock)
    guard units.count < files.count else { return report }

    // Nobody has read the packages, so the drop-ins are judged as on a host where any other unit may exist.
    var dropInSettings = settings
    dropInSettings.files = KnownFiles()
    let known = Set(report.diagnostics.map(Claim.init))
    for finding in UnitLint.run(generated: files, dropInSettings, stock: stock.amongOthers).diagnostics {
      let isAboutDropIn = finding.isPath || finding.unit.map(node.existingUnits.contains) == true
      guard isAboutDropIn, !known.contains(Claim(finding)) else { continue }
      report.add(finding)
    }
    return report
  }

  /// Identifies a finding in both runs. The message of a cycle may differ between them.
  private struct Claim: Hashable {
    let code: Code
    let span: Span?
    let unit: String?

    init(_ finding: Diagnostic) {
      code = finding.code
      span = finding.span
      unit = finding.unit
    }
  }
}

extension UnitFile {
  var isDropIn: Bool { name.utf8.contains(UInt8(ascii: "/")) }
}
