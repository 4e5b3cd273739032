internal import Bundles
internal import Diagnostics
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SecretStore

extension FleetDeployment {
  /// The releases that nodes can return to. A node that cannot tell has no entry.
  func keptReleases(on nodes: [DeploymentNode], _ survey: FleetSurvey) async -> [Name: [RollbackTarget]] {
    let supplies = Supplies.each(for: nodes, secrets)
    return await FleetSurvey.each(nodes) { node -> [RollbackTarget]? in
      guard let answer = survey[node.name], answer.status?.release != nil,
        !node.identityFindings(answer).hasErrors
      else { return nil }
      return await node.system.keptReleases(on: node, answer, try? supplies[node.name]?.get(), shell)
    }.compactMapValues(\.self)
  }

  /// The release that each of the chosen nodes returns to. Nodes that cannot are reported.
  func rollbackTargets(
    _ choices: DeploymentChoices, _ survey: FleetSurvey, earlier: RunRecord?, _ report: inout Report
  ) async
    -> [Name: RollbackTarget]
  {
    let chosen = nodes.filter { choices.nodes.contains($0.name) }
    let kept = await keptReleases(on: chosen, survey)
    let scope = RollbackScope(survey, kept: kept, isNumbered: !fleet.hasOwnFlake)
    let (moves, wanted): ([RollbackScope.Move], String) =
      switch choices.destination {
      case .beforeLastRollout:
        (scope.movesOfLastRollout(earlier), "the release that it ran before the rollout")
      case .previous: (scope.movesToPrevious(among: choices.nodes), "a release before the active one")
      case .version(let version): (scope.moves(toVersion: version), "release \(version)")
      }
    let moving = Set(moves.map(\.node))
    var targets = moves.reduce(into: [Name: RollbackTarget]()) { $0[$1.node] = $1.target }
    for node in chosen {
      guard let answer = survey[node.name] else {
        if choices.destination == .beforeLastRollout {
          targets[node.name] = earlier?[node.name]?.former.map {
            RollbackTarget(NodeStatus.Release(system: $0))
          }
        }
        continue
      }
      guard moving.contains(node.name), !node.identityFindings(answer).hasErrors else { continue }
      report.merge(
        obstacle(on: node, to: targets[node.name], wanted: wanted, kept: kept[node.name], answer.history))
      if let target = targets[node.name] { report.merge(revival(on: node, by: target, answer)) }
    }
    return targets
  }

  private var redeployment: String {
    fleet.hasOwnFlake
      ? "revert the change in the flake, and run `\(next.command(.deploy))`"
      : next.redeployment
  }

  private func revival(on node: DeploymentNode, by target: RollbackTarget, _ answer: NodeAnswer) -> Report {
    var causes: [String] = answer.history.secretFiles(onlyOf: target.release).compactMap { path in
      let names = answer.history.replacedSecrets(in: path).joined(separator: ", ")
      return names.isEmpty ? nil : "its \(path) has a replaced value of \(names)"
    }
    let values: [SecretHistory.Key: SecretHistory.Entry] = node.secretHistory(answer)?.entries ?? [:]
    for (active, returning) in answer.history.otherReadings(of: target.release)
    where values[returning].flatMap({ values[active]?.left.contains($0.value) }) == true {
      causes.append("it reads a replaced value of \(SecretFile(active)?.name ?? active) under a former name")
    }
    return causes.reduce(into: Report()) { report, cause in
      report.merge(
        node.finding(
          HistoryRules.revival, "cannot return to \(target.release.version): \(cause)", help: redeployment))
    }
  }

  private func obstacle(
    on node: DeploymentNode, to target: RollbackTarget?, wanted: String, kept: [RollbackTarget]?,
    _ history: NodeHistory
  ) -> Report {
    guard let kept else {
      return node.finding(
        HistoryRules.notKept, "cannot list the releases that it keeps",
        help: "run `imagegen-install releases` on the node to see why")
    }
    guard let target else {
      let usable = kept.filter { $0.details?.problem == nil }.map(\.release)
      let versions = RolloutTalk.printable(usable.map(history.label).joined(separator: ", "))
      // No commit leads to a system that the node had before its first rollout.
      let stepwise =
        fleet.hasOwnFlake && usable.contains { history.deployment(of: $0) == nil }
        ? "run `\(next.command(.rollback))`, which rolls back one system each time; or " : ""
      return node.finding(
        HistoryRules.notKept, "does not keep \(wanted)" + (versions.isEmpty ? "" : ", only \(versions)"),
        help: stepwise + redeployment + "; or leave the node out with --without \(node.name)")
    }
    guard let problem = target.details?.problem else { return Report() }
    return node.finding(
      HistoryRules.notKept, "cannot return to \(target.release.version): \(problem)", help: redeployment)
  }
}
