internal import Bundles
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// Checks that a cluster which has lost all its members gets its data back, and from no more snapshots than is safe.
struct LostClusterCheck {
  let plan: DeploymentPlan
  let fleet: ConnectedFleet

  private static let manualAdvice: String = "follow \"Restore a whole cluster\" in docs/apps/backups.md"

  var report: Report {
    let groups = fleet.model.groups.values.sorted { $0.name.value < $1.name.value }
    var report = Report()
    for finding in groups.compactMap({ emptyClusterFinding(for: $0) ?? mixedSnapshotError(for: $0) }) {
      report.add(finding)
    }
    return report
  }

  /// Returns the finding that all voters of a formed group would start empty, as each expects the data from the others.
  private func emptyClusterFinding(for group: QuorumGroup) -> Diagnostic? {
    guard group.voters.allSatisfy({ startsEmpty(group.service.value, on: $0.value) }) else { return nil }
    // While the fleet is formed, every voter with a join step waits for a leader that does not exist.
    let joins = plan.steps.values.contains { $0.node.service(of: group)?.joinUnit != nil }
    let preparation = joins ? "set `formed: false` in fleet.yaml and " : ""
    return Diagnostic(
      DataRules.lostCluster,
      "no voter of \(group.name.value) has its data, and a member of a formed cluster is never restored",
      at: fleet.model.formed.span,
      help: Self.manualAdvice
        + "; or, to start without the data, \(preparation)run `\(fleet.suggestions.retry(with: .startEmpty))`"
    )
  }

  /// Returns the error that voters are restored although the group has a majority without one of them.
  private func mixedSnapshotError(for group: QuorumGroup) -> Diagnostic? {
    let voters = group.voters.map(\.value)
    let restored = voters.filter { isRestored(group.service.value, on: $0) }
    let running = voters.filter { voter in
      guard !restored.contains(voter), let status = plan.snapshot?[voter]?.status else { return false }
      return status.release != nil && !status.isHeld
    }
    guard !restored.isEmpty, restored.count + running.count > group.majority else { return nil }
    let message =
      running.isEmpty
      ? "restores \(restored.count) voters of \(group.name.value) from snapshots of different times"
      : "restores the data of \(group.name.value) on \(restored.abridged), beside its running voters"
    let help =
      running.count < group.majority
      ? "restore only \(group.majority) voters; " + Self.manualAdvice
      : "set `formed: true` in fleet.yaml, so that a voter gets that data from the others"
    return Diagnostic(DataRules.restoredVoters, message, at: group.name.span, help: help)
  }

  /// Returns whether the plan restores a service's directories or its database on a node.
  private func isRestored(_ name: Name, on node: Name) -> Bool {
    guard let service = plan.steps[node]?.node.profile.services.first(where: { $0.name.value == name }) else {
      return false
    }
    return (service.dataDirectories + service.startedUnits).contains(
      where: plan.restoredData(on: node).contains)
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
