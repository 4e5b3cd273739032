public import Diagnostics
public import Encodings
public import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SecretStore

/// Builds the JSON document that tells the hook how a rollout ended.
public struct HookInput: Sendable {
  private let fleet: ConnectedFleet

  public init(fleet: ConnectedFleet) {
    self.fleet = fleet
  }

  /// Returns the document for an executed plan. It has no lines of journals, which may contain secrets.
  ///
  /// - Parameter outcome: The report that `Deployer.execute` returned, or the error that it threw.
  public func makeDocument(
    for plan: DeploymentPlan, outcome: Result<Report, CommandFailure>, seconds: Int
  ) async -> JSONValue {
    let findings = (try? outcome.get())?.errors.sorted ?? []
    var error = findings.first?.message
    if case .failure(let failure) = outcome { error = failure.message }
    let isInterrupted = !findings.isEmpty && findings.allSatisfy { $0.code == RolloutRules.interrupted.code }
    let steps = plan.orderedSteps
    // After a failure only the nodes know how far they got, and whether they have rolled back.
    let snapshot = error == nil ? nil : await FleetSnapshot(querying: steps.map(\.node), shell: fleet.shell)
    let nodes = steps.map { step in
      entry(for: step, snapshot: snapshot, errors: findings, checkout: plan.checkout)
    }
    let failureKind = isInterrupted ? "interrupted" : "failed"
    let versions = Set(steps.compactMap(\.targetRelease?.version))
    let commits = Set(steps.map(plan.commit))
    let commit = commits.count == 1 ? commits.first ?? nil : nil
    return .object([
      "fleet": .string(fleet.name.description), "action": .string(actionName(of: plan.options.goal)),
      "outcome": .string(error == nil ? "done" : failureKind),
      "version": versions.count == 1 ? versions.first.map { .string($0) } : nil,
      "commit": commit.map { .string($0.id) }, "dirty": commit.map { .bool($0.isDirty) },
      "operator": .string(plan.checkout.operatorName), "seconds": .integer(seconds),
      "lab": .bool(fleet.secrets.isOfLab),
      "nodes": .array(nodes), "error": error.map { .string($0) },
    ])
  }

  /// Returns how far a node got in a failed rollout, or `nil` if the node no longer answers.
  private func result(of step: DeploymentStep, answer: NodeAnswer?, finding: Diagnostic?, checkout: Checkout)
    -> NodeChange.Result?
  {
    guard let answer else { return nil }
    let earlierRuns = Set(step.answer?.history.changes.map(\.run.id) ?? [])
    if let change = answer.history.changes.last(where: {
      checkout.hasMade($0) && !earlierRuns.contains($0.run.id)
    }) {
      return change.result
    }
    // The history has neither reboots, nor runs that were refused before they began.
    if let finding, finding.code != RolloutRules.interrupted.code { return .failed }
    if step.action == .tasks { return answer.owesUpdateTasks ? .notStarted : .done }
    let isDone =
      step.action == .reboot
      ? answer.bootID != step.answer?.bootID
      : step.currentRelease?.digest != step.targetDigest
        && answer.status?.release?.digest == step.targetDigest
    return isDone ? .done : .notStarted
  }

  /// Returns the JSON object for one node. `snapshot` is `nil` if the rollout succeeded.
  private func entry(
    for step: DeploymentStep, snapshot: FleetSnapshot?, errors: [Diagnostic], checkout: Checkout
  ) -> JSONValue {
    let error = errors.first { $0.node == step.node.name.description }
    let answer = snapshot?[step.node.name]
    let result = result(of: step, answer: answer, finding: error, checkout: checkout)
    let activeRelease = snapshot == nil ? step.targetRelease : answer?.status?.release
    return .object([
      "name": .string(step.node.name.description),
      "result": .string(snapshot == nil ? "done" : result?.rawValue ?? "unknown"),
      "from": step.currentRelease.map { .string($0.version) },
      "to": step.targetRelease.map { .string($0.version) },
      "active": activeRelease.map { .string($0.version) },
      "error": error.map { .string($0.message) },
    ])
  }

  /// Returns the value of the document's `action` field for a kind of rollout.
  private func actionName(of goal: DeploymentOptions.Goal) -> String {
    switch goal {
    case .release: "deploy"
    case .secrets: "secrets"
    case .rollback: "rollback"
    case .upgrade: "upgrade"
    case .restart: "restart"
    }
  }
}
