internal import Diagnostics
internal import FleetAccess
package import FleetModel
package import Host
internal import Pipeline
package import Profiles

/// Keeps an installation from harming a cluster that runs.
package struct ClusterGuard {
  let isFormed: Bool
  let groups: [QuorumGroup]
  let chosen: Set<Name>
  /// The voters that are not chosen.
  let others: RunningVoters

  package func objection(to node: Name, wasInstalled: Bool) -> Objection? {
    if isFormed, chosen.count > 1 {
      return Objection("belongs to a fleet that has formed", "install one node at a time")
    }
    for group in groups where group.voters.contains(where: { $0.value == node }) {
      let ready = others.ready[group.name.value] ?? 0
      if isFormed, ready < group.majority {
        return Objection(
          "cannot be spared by group \(group.name.value): it needs \(group.majority) other voters that are ready, and has \(ready)",
          "bring the other voters back first: this disk may have the only copy of the data")
      }
      if !isFormed, wasInstalled, group.voters.contains(where: { others.answering.contains($0.value) }) {
        return Objection(
          "was installed before, and would start a second cluster beside the running voters of \(group.name.value)",
          "set `formed: true` in fleet.yaml, then run `\(imagegen: .remove, "FLEET/\(node)")`")
      }
    }
    return nil
  }
}

extension ClusterGuard {
  /// Asks the voters that are not among the chosen nodes.
  ///
  /// - Parameter interrupted: Groups that the operator has given up.
  package init(
    beside chosen: [Name], in context: FleetContext, _ request: InstallRequest, interrupted: Set<Name> = []
  ) async throws(HostError) {
    let fleet = context.fleet
    let groups = fleet.groups.filter { !interrupted.contains($0.key) }.values.sorted {
      $0.name.value < $1.name.value
    }
    let peers = Set(groups.flatMap { $0.voters.map(\.value) }).subtracting(chosen)
      .compactMap { FleetLoading.node($0, in: context.awaitingHardware).value?.node }
    let others = try await RunningVoters(
      querying: peers, buildDirectory: "\(request.out)/\(fleet.name.value)",
      knownHosts: request.pins(of: fleet.name.value))
    self.init(isFormed: fleet.formed.value, groups: groups, chosen: Set(chosen), others: others)
  }
}
