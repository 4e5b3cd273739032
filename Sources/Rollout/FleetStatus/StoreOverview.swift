internal import FleetAccess
internal import Diagnostics
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SecretKeeping
internal import SecretStore

/// What `status` says of an encrypted store: what git lacks, and how far a former operator is shut out.
struct StoreOverview {
  private(set) var report: Report = Report()

  /// - Parameter nodes: With their secrets, where those could be read.
  init(_ nodes: [FleetNode], of fleet: ConnectedFleet, snapshot: FleetSnapshot) {
    let store: SecretFolder = fleet.secrets
    guard store.isSealed else { return }
    report = UncommittedFiles(of: store).report
    var secrets: FleetSecrets = FleetSecrets(fleet.model, profiles: fleet.profileDirectory)
    for node in fleet.nodes { secrets.add(node.profile) }
    do {
      let former = try Operators(of: store).former
      report.merge(try Exposures(of: store, for: secrets).report)
      report.merge(
        try KeyHandover(of: nodes, snapshot: snapshot, fleet: fleet).warnings(suggestions: fleet.suggestions))
      for node in nodes where !former.isEmpty {
        if let answer = snapshot[node.name] { add(node, answer: answer, suggestions: fleet.suggestions) }
      }
    } catch {
      let failure = CommandFailure(error)
      report.add(
        Diagnostic(
          SecretRules.unfinishedRekeying, "what former operators know cannot be told: \(failure.message)",
          at: nil, help: failure.help))
    }
  }

  /// What the checkout has mended, and no rollout has brought.
  private mutating func add(
    _ node: FleetNode, answer: NodeAnswer, suggestions: CommandSuggestions
  ) {
    let gone: Set<String> = Set(answer.history.origin?.logins ?? []).subtracting(
      node.loginKeys.map(\.fingerprint))
    let replaced: [String] = node.secrets.files(at: node.secrets.changedPaths(given: answer)).filter {
      $0.stored?.isPrivate == true && answer.secrets[$0.path] != nil && $0.declaration != nil
    }.names
    let texts: [String?] = [
      gone.isEmpty
        ? nil : "still admits ssh keys that the profiles no longer have: \(gone.sorted().abridged())",
      replaced.isEmpty
        ? nil
        : "runs other values than the secret store has, which a former operator may know: \(replaced.abridged())",
    ]
    for text in texts.compactMap(\.self) {
      report.merge(
        node.finding(
          SecretRules.unfinishedRekeying, message: text,
          help: "pull, then run `\(suggestions.command(.deploy))`")
      )
    }
  }
}
