internal import Bundles
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SecretStore

/// Finds the releases that nodes can roll back to.
struct RollbackResolver: Sendable {
  let fleet: ConnectedFleet
  let snapshot: FleetSnapshot

  /// Asks the nodes which releases they keep for a rollback. A node that cannot list them has no entry.
  func fetchKeptReleases(on nodes: [FleetNode]) async -> [Name: [RollbackTarget]] {
    let prerequisites = NodePrerequisites.load(for: nodes, store: fleet.secrets)
    return await nodes.mapConcurrently { node -> [RollbackTarget]? in
      guard let answer = snapshot[node.name], answer.status?.release != nil,
        !node.identityFindings(for: answer).hasErrors
      else { return nil }
      return await node.driver.fetchKeptReleases(
        on: node, answer: answer, prerequisites: try? prerequisites[node.name]?.get(), shell: fleet.shell)
    }.compactMapValues(\.self)
  }

  /// Returns the release that each selected node rolls back to, and errors for the nodes that cannot.
  func resolveTargets(options: DeploymentOptions, previousRollout: RunRecord?) async -> (
    targets: [Name: RollbackTarget], findings: Report
  ) {
    var report = Report()
    let selectedNodes = fleet.nodes.filter { options.nodes.contains($0.name) }
    let keptReleases = await fetchKeptReleases(on: selectedNodes)
    let scope = RollbackScope(
      snapshot: snapshot, keptReleases: keptReleases, usesSequences: !fleet.model.hasOwnFlake)
    let moves: [RollbackScope.Move]
    let targetDescription: String
    switch options.rollbackDestination {
    case .beforeLastRollout:
      moves = scope.movesUndoingLastRollout(localRecord: previousRollout)
      targetDescription = "the release that it ran before the rollout"
    case .previous:
      moves = scope.movesToPreviousRelease(among: options.nodes)
      targetDescription = "a release before the active one"
    case .version(let version):
      moves = scope.moves(toVersion: version)
      targetDescription = "release \(version)"
    }
    let movingNodes = Set(moves.map(\.node))
    var targets: [Name: RollbackTarget] = [:]
    for move in moves { targets[move.node] = move.target }
    for node in selectedNodes {
      guard let answer = snapshot[node.name] else {
        if options.rollbackDestination == .beforeLastRollout {
          targets[node.name] = previousRollout?[node.name]?.previousDigest.map {
            RollbackTarget(NodeStatus.Release(system: $0))
          }
        }
        continue
      }
      guard movingNodes.contains(node.name), !node.identityFindings(for: answer).hasErrors else { continue }
      report.merge(
        availabilityFindings(
          on: node, target: targets[node.name], targetDescription: targetDescription,
          keptReleases: keptReleases[node.name], history: answer.history))
      if let target = targets[node.name] {
        report.merge(revivedSecretFindings(on: node, target: target, answer: answer))
      }
    }
    return (targets, report)
  }

  /// The help that says how to deploy an older state again when a rollback is impossible.
  private var redeploymentAdvice: String {
    fleet.model.hasOwnFlake
      ? "revert the change in the flake, and run `\(fleet.suggestions.command(.deploy))`"
      : fleet.suggestions.redeploymentAdvice
  }

  /// Reports replaced values of secrets that a rollback to `target` would bring back.
  private func revivedSecretFindings(on node: FleetNode, target: RollbackTarget, answer: NodeAnswer)
    -> Report
  {
    var causes = answer.history.secretFiles(onlyOf: target.release).compactMap { path in
      let names = answer.history.replacedSecrets(in: path).joined(separator: ", ")
      return names.isEmpty ? nil : "its \(path) has a replaced value of \(names)"
    }
    let entries = node.secretHistory(from: answer)?.entries ?? [:]
    for (activeKey, targetKey) in answer.history.otherReadings(of: target.release) {
      guard let targetValue = entries[targetKey]?.value,
        entries[activeKey]?.replacedValues.contains(targetValue) == true
      else { continue }
      let name = SecretFile(activeKey)?.name ?? activeKey
      causes.append("it reads a replaced value of \(name) under a former name")
    }
    return causes.reduce(into: Report()) { report, cause in
      report.merge(
        node.finding(
          HistoryRules.revival, message: "cannot return to \(target.release.version): \(cause)",
          help: redeploymentAdvice))
    }
  }

  /// Reports an error if the node does not keep a usable copy of the target release.
  ///
  /// - Parameter targetDescription: The description of that release in the message.
  private func availabilityFindings(
    on node: FleetNode, target: RollbackTarget?, targetDescription: String, keptReleases: [RollbackTarget]?,
    history: NodeHistory
  ) -> Report {
    guard let keptReleases else {
      return node.finding(
        HistoryRules.notKept, message: "cannot list the releases that it keeps",
        help: "run `imagegen-install releases` on the node to see why")
    }
    guard let target else {
      let usable = keptReleases.filter { $0.details?.problem == nil }.map(\.release)
      let versions = terminalSafe(usable.map(history.label).joined(separator: ", "))
      // No commit leads to a system that the node had before its first rollout.
      let stepwiseAdvice =
        fleet.model.hasOwnFlake && usable.contains { history.deployment(of: $0) == nil }
        ? "run `\(fleet.suggestions.command(.rollback))`, which rolls back one system each time; or " : ""
      return node.finding(
        HistoryRules.notKept,
        message: "does not keep \(targetDescription)" + (versions.isEmpty ? "" : ", only \(versions)"),
        help: stepwiseAdvice + redeploymentAdvice + "; or leave the node out with --without \(node.name)")
    }
    guard let problem = target.details?.problem else { return Report() }
    return node.finding(
      HistoryRules.notKept, message: "cannot return to \(target.release.version): \(problem)",
      help: redeploymentAdvice)
  }
}
