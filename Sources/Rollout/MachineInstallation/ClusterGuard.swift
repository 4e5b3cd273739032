internal import Deployment
internal import Diagnostics
internal import FleetModel
internal import Host
internal import Pipeline
internal import Profiles

/// Keeps an installation from harming a cluster that runs.
struct ClusterGuard {
  let isFormed: Bool
  let groups: [QuorumGroup]
  let chosen: Set<Name>
  /// The voters that are not chosen.
  let others: RunningVoters

  func objection(to node: Name, wasInstalled: Bool) -> Objection? {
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
  init(asking part: FleetSelection.Part, _ request: InstallRequest) async throws(HostError) {
    let fleet = part.context.fleet
    let groups = fleet.groups.values.sorted { $0.name.value < $1.name.value }
    let peers = Set(groups.flatMap { $0.voters.map(\.value) }).subtracting(part.nodes)
      .compactMap { FleetLoading.node($0, in: part.context).value?.node }
    let others = try await RunningVoters(
      asking: peers, results: "\(request.out)/\(fleet.name.value)",
      knownHosts: request.pins(of: fleet.name.value))
    self.init(isFormed: fleet.formed.value, groups: groups, chosen: Set(part.nodes), others: others)
  }
}
