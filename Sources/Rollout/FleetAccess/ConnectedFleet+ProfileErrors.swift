public import Diagnostics
public import FleetModel
internal import RolloutPlanning
internal import Profiles

extension ConnectedFleet {
  /// A warning that the command continues although the profiles have errors. It is empty if they have none.
  public var profileWarning: Report {
    let errors = profileErrors.errors.sorted
    guard let first = errors.first else { return Report() }
    let count = errors.count == 1 ? "an error" : "\(errors.count) errors"
    let affectedServices = Set(nodes.flatMap(\.doubts.services)).sorted()
    return Report(
      Diagnostic(
        ProfileFlawRules.salvaged, "going on in spite of \(count) in the profiles: \(first.message)",
        at: first.span,
        help: "run `\(suggestions.command(.check))`"
          + (affectedServices.isEmpty
            ? "" : "; until that passes, no task of \(affectedServices.abridged) runs")))
  }

  /// Returns a command's findings, preceded by the errors that made selected nodes unreachable, or else by
  /// `profileWarning`.
  public func addingProfileFindings(to findings: Report, about selectedNodes: [Name]) -> Report {
    var report = profileErrors.findings(about: selectedNodes)
    if !report.hasErrors { report = profileWarning }
    report.merge(findings)
    return report
  }

  /// Returns the errors in the profiles that would keep a rollback of these nodes from protecting a quorum.
  public func findings(againstRollbackOf selectedNodes: [Name]) -> Report {
    let involved = Set(selectedNodes + groups.flatMap { $0.voters.map(\.value) })
    var report = profileErrors.findings(about: involved)
    for node in nodes where involved.contains(node.name) { report.merge(node.doubts.membership) }
    guard report.hasErrors else { return report }
    let reachable = profileErrors.reachableNodes(among: selectedNodes)
    let canRollBackOthers =
      !reachable.isEmpty && reachable != selectedNodes && !findings(againstRollbackOf: reachable).hasErrors
    report.add(
      Diagnostic(
        ProfileFlawRules.salvaged,
        "a rollback needs these entries, which say how nodes are reached or which of them vote", at: nil,
        help: "correct them, or check out an earlier commit of the profiles"
          + (canRollBackOthers ? "; or name only the other nodes: \(reachable.abridged)" : ""),
        severity: .error))
    return report
  }
}
