internal import Diagnostics
internal import FleetModel
internal import NodeConnections
internal import SecretStore

/// What a node still has of the secrets that `secrets remove` has taken out of the store. A profile that lacks a secret deletes
/// nothing: it may be an old one.
struct RemovedSecrets: Sendable {
  private let keys: [SecretHistory.Key]
  /// Those of them that neither the active release nor a kept one needs.
  private let due: [SecretHistory.Key]
  /// On NixOS, files stay when their system goes.
  private let leftovers: [String]

  init(on node: DeploymentNode, _ answer: NodeAnswer, _ store: SecretFolder) {
    let history: SecretHistory = node.secretHistory(answer) ?? SecretHistory()
    let declared: Set<SecretHistory.Key> = Set(node.secrets.files.compactMap(\.key))
    keys = history.entries.keys.filter { !declared.contains($0) && store.hasRemoved($0) }.sorted()
    let releases: [String] =
      node.system.isWholeSystem
      ? ((answer.status?.keptSystems ?? []) + [answer.status?.release].compactMap(\.self)).map(\.digest)
      : answer.kept.bundles
    guard !keys.isEmpty, answer.status?.unconfirmed == nil,
      let needed = answer.history.secretFiles(ofReleases: releases)
    else {
      (due, leftovers) = ([], [])
      return
    }
    let wanted: Set<String> = Set(needed.values.joined())
    let due: [SecretHistory.Key] = keys.filter {
      !history.running.contains($0) && wanted.isDisjoint(with: Self.names(of: [$0]))
    }
    let names: Set<String> = Set(Self.names(of: due))
    let paths: Set<String> = Set(
      answer.history.changes.flatMap { $0.secretFiles.filter { !names.isDisjoint(with: $0.value) }.keys })
    self.due = due
    leftovers =
      node.system.isWholeSystem ? paths.subtracting(Array(needed.keys) + node.secrets.paths).sorted() : []
  }

  var isEmpty: Bool { keys.isEmpty }
  var dueNames: [String] { Self.names(of: due) }
  var waitingNames: [String] { Self.names(of: keys.filter { !due.contains($0) }) }

  func delete(from node: DeploymentNode, _ answer: NodeAnswer, _ context: RunContext)
    async throws(ConnectionFailure) -> Report
  {
    guard !due.isEmpty, var history = node.secretHistory(answer) else { return Report() }
    context.tell(node, "deletes \(dueNames.joined(separator: ", "))")
    for key in due { history.forget(key) }
    var change: KeptSecrets.Change = .init()
    (change.dropsTried, change.leftovers) = (true, leftovers)
    return try await node.keep(history, answer, context, with: change)
  }

  private static func names(of keys: [SecretHistory.Key]) -> [String] {
    Set(keys.compactMap { SecretFile($0)?.secret?.description }).sorted()
  }
}

extension FleetDeployment {
  /// By node, for those that have any.
  func removedSecrets(on nodes: [DeploymentNode], _ survey: FleetSurvey) -> [Name: RemovedSecrets] {
    nodes.reduce(into: [:]) { found, node in
      guard let answer = survey[node.name], !node.identityFindings(answer).hasErrors else { return }
      let removed: RemovedSecrets = RemovedSecrets(on: node, answer, secrets)
      if !removed.isEmpty { found[node.name] = removed }
    }
  }

  /// After a rollout, which may have pushed out the last release that needed them.
  func deleteRemovedSecrets(after plan: DeploymentPlan, talk: RolloutTalk) async throws(CommandFailure)
    -> Report
  {
    let asked: [DeploymentNode] = plan.nodes.filter { plan.removedSecrets[$0.name] != nil }
    let now: [Name: RemovedSecrets] = removedSecrets(on: asked, await FleetSurvey(asked, shell))
    let nodes: [DeploymentNode] = asked.filter { now[$0.name]?.dueNames.isEmpty == false }
    guard !nodes.isEmpty else { return Report() }
    return try await holding(nodes, plan.choices, talk: talk) { node, _, context throws(ConnectionFailure) in
      // Only under the lease can the record no longer change.
      let answer: NodeAnswer = try await context.shell.ask(node.host, node.question)
      return try await RemovedSecrets(on: node, answer, secrets).delete(from: node, answer, context)
    }
  }
}
