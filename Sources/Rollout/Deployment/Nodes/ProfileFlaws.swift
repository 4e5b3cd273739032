public import Diagnostics
public import FleetModel
internal import Profiles
internal import RolloutPlanning

/// The errors of profiles that were salvaged, and what they leave unknown.
public struct ProfileFlaws: Sendable {
  var errors: Report
  /// Why the profiles do not say how these nodes are reached. A deployment lacks them.
  var unreachable: [Name: Report] = [:]

  /// Those of these nodes of which the profiles say how they are reached.
  public func reachable(among nodes: [Name]) -> [Name] { nodes.filter { unreachable[$0] == nil } }

  /// The errors that keep a command from one of these nodes.
  public func findings(about nodes: some Sequence<Name>) -> Report {
    nodes.compactMap { unreachable[$0] }.reduce(into: Report()) { $0.merge($1) }
  }
}

extension FleetDeployment {
  /// Warns that a command goes on in spite of errors.
  public var caveat: Report {
    let errors: [Diagnostic] = flaws.errors.sorted
    guard let first = errors.first else { return Report() }
    let count: String = errors.count == 1 ? "an error" : "\(errors.count) errors"
    let idle: [Name] = Set(nodes.flatMap(\.doubts.services)).sorted()
    return Report(
      Diagnostic(
        ProfileFlawRules.salvaged, "going on in spite of \(count) in the profiles: \(first.message)",
        at: first.span,
        help: "run `\(next.command(.check))`"
          + (idle.isEmpty ? "" : "; until that passes, no task of \(idle.abridged) runs")))
  }

  /// What a command has found on the nodes that it could reach, and why it has left out the others.
  public func completing(_ found: Report, about chosen: [Name]) -> Report {
    var report: Report = flaws.findings(about: chosen)
    if !report.hasErrors { report = caveat }
    report.merge(found)
    return report
  }

  /// The errors that would keep a rollback of these nodes from protecting a quorum.
  public func findings(againstRollbackOf chosen: [Name]) -> Report {
    let involved: Set<Name> = Set(chosen + groups.flatMap { $0.voters.map(\.value) })
    var report: Report = flaws.findings(about: involved)
    for node in nodes where involved.contains(node.name) { report.merge(node.doubts.membership) }
    guard report.hasErrors else { return report }
    let reachable: [Name] = flaws.reachable(among: chosen)
    let isRestPossible: Bool =
      !reachable.isEmpty && reachable != chosen && !findings(againstRollbackOf: reachable).hasErrors
    report.add(
      Diagnostic(
        ProfileFlawRules.salvaged,
        "a rollback needs these entries, which say how nodes are reached or which of them vote",
        at: nil,
        help: "correct them, or check out an earlier commit of the profiles"
          + (isRestPossible ? "; or name only the other nodes: \(reachable.abridged)" : ""), severity: .error)
    )
    return report
  }
}
