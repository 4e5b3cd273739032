internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SecretKeeping
internal import SecretStore

/// The status of an encrypted secret store: uncommitted files, and access that removed operators still have.
struct StoreOverview {
  private(set) var report: Report = .init()

  /// Collects the findings about the fleet's store. An unencrypted store has none.
  ///
  /// - Parameter nodes: The nodes to check, with their secrets loaded where those could be read.
  init(_ nodes: [FleetNode], of fleet: ConnectedFleet, snapshot: FleetSnapshot) {
    let store = fleet.secrets
    guard store.isSealed else { return }
    report = UncommittedFiles(of: store).report
    var secrets = FleetSecrets(fleet.model, profiles: fleet.profileDirectory)
    for node in fleet.nodes { secrets.add(node.profile) }
    do {
      let removedOperators = try Operators(of: store).former
      report.merge(try Exposures(of: store, for: secrets).report)
      report.merge(
        try KeyHandover(of: nodes, snapshot: snapshot, fleet: fleet).warnings(suggestions: fleet.suggestions))
      for node in nodes where !removedOperators.isEmpty {
        if let answer = snapshot[node.name] {
          reportUndeployedCredentials(on: node, answer: answer, suggestions: fleet.suggestions)
        }
      }
    } catch {
      let failure = CommandFailure(error)
      report.add(
        Diagnostic(
          SecretRules.unfinishedRekeying, "what former operators know cannot be told: \(failure.message)",
          at: nil, help: failure.help))
    }
  }

  /// Reports the ssh keys and secrets that the checkout has removed or replaced but that the node still uses.
  private mutating func reportUndeployedCredentials(
    on node: FleetNode, answer: NodeAnswer, suggestions: CommandSuggestions
  ) {
    let removedKeys = Set(answer.history.origin?.logins ?? []).subtracting(node.loginKeys.map(\.fingerprint))
    let replacedSecrets = node.secrets.files(at: node.secrets.changedPaths(given: answer)).filter { file in
      file.stored?.isPrivate == true && answer.secrets[file.path] != nil && file.declaration != nil
    }.names
    var messages: [String] = []
    if !removedKeys.isEmpty {
      messages.append(
        "still admits ssh keys that the profiles no longer have: \(removedKeys.sorted().abridged())")
    }
    if !replacedSecrets.isEmpty {
      messages.append(
        "runs other values than the secret store has, which a former operator may know: \(replacedSecrets.abridged())"
      )
    }
    for message in messages {
      report.merge(
        node.finding(
          SecretRules.unfinishedRekeying, message: message,
          help: "pull, then run `\(suggestions.command(.deploy))`"))
    }
  }
}
