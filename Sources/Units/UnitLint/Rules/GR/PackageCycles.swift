internal import Diagnostics
internal import SystemdUnits
internal import UnitGraphs

extension PackageCycle {
  /// Turns the finding for the cycle into a warning that says what it assumes.
  func warning(from finding: Diagnostic) -> Diagnostic {
    var warning = finding
    warning.severity = .warning
    warning.message += "; this assumes " + assumption
    if !alternatives.isEmpty {
      warning.message +=
        ", and there is a cycle with \(alternatives.map(Self.list).joined(separator: " or ")) too"
    }
    let isGenerated = cycle.edges.contains { graph.unit(of: $0)?.isGenerated == true }
    let exception =
      isGenerated
      ? "add to .imagegen.yaml: lint: {ignore: [\(finding.code)]}"
      : "write `# imagegen: ignore[\(finding.code)]` above this line"
    let fixes = (laterStarts + [finding.help ?? ""]).filter { !$0.isEmpty }
    warning.help = (fixes + ["if the assumption holds on none of your hosts, " + exception]).joined(
      separator: "; or ")
    return warning
  }

  /// The host that has the cycle, in words.
  var assumption: String {
    let known = packages.filter { !$0.isUnknown }
    let host = known.isEmpty ? [] : ["a host with \(Self.list(known)), as in Debian \(release)"]
    let services = packages.compactMap(\.guess).map { "that " + $0 }
    return (host + services).joined(separator: " and ")
  }

  private static func list(_ packages: [SystemPackage]) -> String {
    packages.map(\.name).joined(separator: " and ")
  }

  /// Advice for the own units that multi-user.target waits for only by default, and that nothing else waits for.
  private var laterStarts: [String] {
    cycle.edges.compactMap { edge in
      let target = graph.nodes[Int(edge.from)].name
      let unit = graph.nodes[Int(edge.to)]
      guard edge.origin == .standard, edge.kind == .after, target.description == "multi-user.target",
        unit.unit != nil, !graph.edges.contains(where: { $0.earlier == edge.to && $0.origin != .standard })
      else { return nil }
      return "add After=\(target) to \(unit.name)"
    }
  }
}
