public import Diagnostics
public import Encodings
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SecretStore

extension FleetDeployment {
  /// What a hook is told of a plan that was carried out. It has no lines of journals, which may hold secrets.
  ///
  /// - Parameter ending: What `carryOut` returned or threw.
  public func result(
    of plan: DeploymentPlan, ending: Result<Report, CommandFailure>, seconds: Int
  ) async -> JSONValue {
    let findings = (try? ending.get())?.errors.sorted ?? []
    var error = findings.first?.message
    if case .failure(let failure) = ending { error = failure.message }
    let isInterrupted = !findings.isEmpty && findings.allSatisfy { $0.code == RolloutRules.interrupted.code }
    let steps = plan.orderedSteps
    // After a failure only the nodes know how far they got, and whether they have gone back.
    let survey = error == nil ? nil : await FleetSurvey(steps.map(\.node), shell)
    let nodes = steps.map { step in
      let own = findings.first { $0.node == step.node.name.description }
      let answer = survey?[step.node.name]
      return JSONValue.object([
        "name": .string(step.node.name.description),
        "result": .string(survey == nil ? "done" : plan.result(of: step, answer, own)?.rawValue ?? "unknown"),
        "from": step.former.map { .string($0.version) }, "to": step.next.map { .string($0.version) },
        "active": (survey == nil ? step.next : answer?.status?.release).map { .string($0.version) },
        "error": own.map { .string($0.message) },
      ])
    }
    let action =
      switch plan.choices.goal {
      case .release: "deploy"
      case .secrets: "secrets"
      case .rollback: "rollback"
      case .upgrade: "upgrade"
      case .restart: "restart"
      }
    let versions = Set(steps.compactMap(\.next?.version))
    let commits = Set(steps.map(plan.commit))
    let commit = commits.count == 1 ? commits.first ?? nil : nil
    return .object([
      "fleet": .string(fleet.name.value.description), "action": .string(action),
      "outcome": .string(error == nil ? "done" : isInterrupted ? "interrupted" : "failed"),
      "version": versions.count == 1 ? versions.first.map { .string($0) } : nil,
      "commit": commit.map { .string($0.id) }, "dirty": commit.map { .bool($0.isDirty) },
      "operator": .string(plan.checkout.operatorName), "seconds": .integer(seconds),
      "lab": .bool(secrets.isOfLab),
      "nodes": .array(nodes), "error": error.map { .string($0) },
    ])
  }
}

extension DeploymentPlan {
  /// `nil` for a node that no longer answers.
  fileprivate func result(of step: DeploymentStep, _ answer: NodeAnswer?, _ finding: Diagnostic?)
    -> NodeChange.Result?
  {
    guard let answer else { return nil }
    let earlier = Set(step.answer?.history.changes.map(\.run.id) ?? [])
    if let change = answer.history.changes.last(where: {
      checkout.hasMade($0) && !earlier.contains($0.run.id)
    }) {
      return change.result
    }
    // The history has neither reboots, nor runs that were refused before they began.
    if let finding, finding.code != RolloutRules.interrupted.code { return .failed }
    if step.action == .tasks { return answer.owesUpdateTasks ? .notStarted : .done }
    let isDone =
      step.action == .reboot
      ? answer.bootID != step.answer?.bootID
      : step.former?.digest != step.target && answer.status?.release?.digest == step.target
    return isDone ? .done : .notStarted
  }
}
