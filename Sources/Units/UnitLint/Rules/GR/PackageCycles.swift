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
    warning.assumedPackages = ([packages] + alternatives).map { $0.map(\.name) }
    let fixes = (laterStarts + [finding.help ?? ""]).filter { !$0.isEmpty }
    warning.help = (fixes + [Self.advice(onLacking: warning.assumedPackages)]).joined(separator: "; or ")
    return warning
  }

  /// Returns the setting that takes one package from each set, beginning with those that most sets need.
  private static func advice(onLacking sets: [[String]]) -> String {
    var remaining = sets
    var names: [String] = []
    let frequency = { (name: String) in sets.count { $0.contains(name) } }
    while let name = remaining.joined().max(by: { frequency($0) < frequency($1) }) {
      names.append(name)
      remaining.removeAll { $0.contains(name) }
    }
    let entries = names.map { "\($0): false" }.joined(separator: ", ")
    return "if none of your hosts has \(names.joined(separator: " or ")), add to .imagegen.yaml: "
      + "lint: {host-packages: {\(entries)}}"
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
