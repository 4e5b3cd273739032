internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import MachineInstallation
internal import NetbootEmission
internal import Pipeline
internal import Profiles

extension Rack {
  /// Returns an error for each group whose wiped voters could neither join their cluster nor form a new one.
  ///
  /// `--interrupt` accepts an outage and a loss of data, but not a cluster that stays down.
  func checkClusterRecovery(afterWiping machines: [RackMachine]) async throws(CommandFailure) -> Report {
    var report = Report()
    for (name, group) in fleet.groups.sorted(by: { $0.key < $1.key }) {
      let voters = machines.filter { groups(of: $0.name).contains(name) }
      guard let first = voters.first, let objection = try await objection(toWiping: voters, of: group) else {
        continue
      }
      report.add(objection.finding(NetbootRules.installRefused, about: first.name))
    }
    return report
  }

  private func objection(toWiping voters: [RackMachine], of group: QuorumGroup) async throws(CommandFailure)
    -> Objection?
  {
    let name = group.name.value
    let hasJoinStep = voters[0].hasJoinStep(for: group)
    if request.interrupted.contains(name) {
      let survivorCount = try await countServingVoters(of: group, except: voters)
      if !fleet.formed.value, hasJoinStep, survivorCount > 0, voters.contains(where: \.losesSystem) {
        return Objection(
          "would start a second cluster beside the running voters of \(name)",
          "name all voters to form a new cluster, or set `formed: true` in fleet.yaml to join the running one"
        )
      }
      // Voters return one at a time, so the first must complete a majority. A cluster admits nobody without its own.
      let needsQuorum = hasJoinStep && (survivorCount == 0 || voters.contains(where: \.hasServed))
      let neededCount = needsQuorum ? group.majority : group.majority - 1
      if fleet.formed.value, survivorCount < neededCount {
        return Objection(
          "would have no cluster to join: \(name) would keep \(survivorCount) of its running voters, and needs \(neededCount)",
          "to keep the data, leave out --interrupt; to form a new cluster, set `formed: false` in fleet.yaml, "
            + "give the fleet a new release number, and name all voters")
      }
    }
    guard fleet.formed.value, hasJoinStep, voters.contains(where: { $0.name == group.leader.value }) else {
      return nil
    }
    return Objection(
      "could not join \(name), because its leader \(group.leader.value) would be wiped",
      "set `leader` of the group to a voter that keeps running")
  }

  private func countServingVoters(of group: QuorumGroup, except machines: [RackMachine])
    async throws(CommandFailure) -> Int
  {
    let names = Set(group.voters.map(\.value)).subtracting(machines.map(\.name))
    let others = names.sorted().compactMap { FleetLoading.node($0, in: context.awaitingHardware).value?.node }
    return try await conditions(of: others).values.count(where: \.isServing)
  }
}

extension RackMachine {
  /// Returns whether the machine joins a group's running cluster by itself.
  func hasJoinStep(for group: QuorumGroup) -> Bool {
    node.services.contains { $0.name.value == group.service.value && $0.join != nil }
  }
}
