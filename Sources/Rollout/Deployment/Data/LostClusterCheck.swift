internal import Bundles
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import RolloutPlanning

/// Finds formed clusters with a backup whose voters would all start empty, because each expects the data from the others.
struct LostClusterCheck {
  let plan: DeploymentPlan
  let fleet: ConnectedFleet

  var report: Report {
    var report = Report()
    for group in fleet.model.groups.values.sorted(by: { $0.name.value < $1.name.value }) {
      guard group.voters.allSatisfy({ startsEmpty(group.service.value, on: $0.value) }) else { continue }
      report.add(
        Diagnostic(
          DataRules.lostCluster,
          "no voter of \(group.name.value) has its data, and a member of a formed cluster is never restored",
          at: fleet.model.formed.span,
          help: "follow \"Restore a whole cluster\" in docs/apps/backups.md; or, to start without the data, "
            + "run `\(fleet.suggestions.retry(with: .startEmpty))`",
          severity: fleet.model.compatibility.severity(of: DataRules.lostCluster)))
    }
    return report
  }

  /// Returns whether a node with a backup would start a member without data, and without restoring it.
  private func startsEmpty(_ name: Name, on node: Name) -> Bool {
    guard let profile = plan.steps[node]?.node.profile, !profile.restoreScopes.isEmpty,
      let service = profile.services.first(where: { $0.name.value == name })
    else { return false }
    return profile.getsDataFromPeers(service) && !service.dataDirectories.isEmpty
      && Set(service.dataDirectories).isSubset(of: plan.dataChanges.emptyGainedPaths(on: node))
  }
}
