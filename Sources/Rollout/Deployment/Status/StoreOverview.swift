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
  init(_ nodes: [DeploymentNode], of deployment: FleetDeployment, _ survey: FleetSurvey) {
    let store: SecretFolder = deployment.secrets
    guard store.isSealed else { return }
    report = UncommittedFiles(of: store).report
    var secrets: FleetSecrets = FleetSecrets(deployment.fleet, profiles: deployment.profiles)
    for node in deployment.nodes { secrets.add(node.profile) }
    do throws(CommandFailure) {
      let former: [FormerOperator]
      do throws(SecretError) {
        former = try Operators(of: store).former
        report.merge(try Exposures(of: store, for: secrets).report)
      } catch {
        throw error.failure
      }
      report.merge(try KeyHandover(of: nodes, survey, deployment).warnings(deployment.next))
      for node in nodes where !former.isEmpty {
        if let answer = survey[node.name] { add(node, answer, deployment.next) }
      }
    } catch {
      report.add(
        Diagnostic(
          SecretRules.unfinishedRekeying, "what former operators know cannot be told: \(error.message)",
          at: nil, help: error.help))
    }
  }

  /// What the checkout has mended, and no rollout has brought.
  private mutating func add(
    _ node: DeploymentNode, _ answer: NodeAnswer, _ next: NextCommands
  ) {
    let gone: Set<String> = Set(answer.history.origin?.logins ?? []).subtracting(
      node.logins.map(\.fingerprint))
    let replaced: [String] = node.secrets.files(at: node.secrets.changed(on: answer)).filter {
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
        node.finding(SecretRules.unfinishedRekeying, text, help: "pull, then run `\(next.command(.deploy))`")
      )
    }
  }
}
