public import Diagnostics
public import FleetModel
internal import NodeConnections
internal import RolloutPlanning

extension FleetDeployment {
  /// What speaks against taking these machines away at the same time, without a rollout.
  ///
  /// - Parameters:
  ///   - comeBack: Whether they start again at once.
  ///   - interrupted: Groups that may lose their majority.
  public func findings(againstOutageOf away: Set<Name>, comeBack: Bool, interrupted: Set<Name>) async
    -> Report
  {
    let guarded: [QuorumGroup] = groups.filter { group in
      !interrupted.contains(group.name.value) && group.voters.contains { away.contains($0.value) }
    }
    let names: Set<Name> = Set(guarded.flatMap(\.voters).map(\.value))
    let voters: [DeploymentNode] = nodes.filter { names.contains($0.name) }
    let survey: FleetSurvey = await FleetSurvey(voters, shell)
    var choices: RolloutPlan.Choices = RolloutPlan.Choices()
    choices.sizes = survey.sizes(of: guarded, removed: removals.groups(stillCountedIn: survey))
    let check: OutageCheck = OutageCheck(
      away: away, comeBack: comeBack, survey: survey, choices: choices, next: next)
    var report: Report = Report()
    for group in guarded {
      report.merge(
        check.report(on: group, voters.filter { node in group.voters.contains { $0.value == node.name } }))
    }
    // A rollout counts on the voters that it does not restart.
    for node in voters {
      if let held = survey[node.name].flatMap({ node.leaseFindings($0, run: nil, next) }) {
        report.merge(held)
      }
    }
    return report
  }
}

private struct OutageCheck {
  let away: Set<Name>
  let comeBack: Bool
  let survey: FleetSurvey
  let choices: RolloutPlan.Choices
  let next: NextCommands

  func report(on group: QuorumGroup, _ voters: [DeploymentNode]) -> Report {
    let leaving: [Name] = voters.map(\.name).filter(away.contains)
    // If all are silent, the fault may be in the operator's network. One machine that hangs can still be reset.
    let isSeen: Bool = voters.contains { survey[$0.name] != nil }
    let isSilenceDown: Bool = isSeen || comeBack && leaving.count == 1
    let states: [RolloutNode] = voters.map { node in
      guard away.contains(node.name) else { return survey.state(of: node) }
      let isDown: Bool =
        failure(of: node).map { $0.isSilence && isSilenceDown }
        ?? (survey.service(of: group, on: node) == .down)
      return RolloutNode(node.name, isDown ? .unready : .ready, isStale: true)
    }
    guard let refusal = RolloutPlan.refusal(toSpare: away, among: states, groups: [group], choices: choices)
    else {
      guard !isSeen else { return Report() }
      return Report(
        Diagnostic(
          RolloutRules.majority, "no voter of group \(group.name.value) answers, so it counts as down",
          at: nil,
          help:
            "if it serves all the same, wait until \(leaving.listed) is back before you reset another voter",
          severity: .warning))
    }
    var message: String =
      "group \(refusal.group) cannot spare \(leaving.listed): it needs \(refusal.majority) of its \(refusal.size) voters"
    var remedy: String = leaving.count > 1 ? "name fewer voters; " : ""
    let unready: [Name] = refusal.down.filter { survey[$0] != nil }
    if !unready.isEmpty { message += "; not ready: \(unready.listed)" }
    for node in voters {
      if let failure = failure(of: node) { message += "; \(node.name) \(failure.message)" }
    }
    if !refusal.down.isEmpty { remedy = "see with `\(next.command(.status))` what the others need; " }
    return Report(
      Diagnostic(
        RolloutRules.majority, message, at: nil,
        help: remedy + "to let the group stop, run `\(next.again) --interrupt \(refusal.group)`",
        node: refusal.node.description))
  }

  private func failure(of node: DeploymentNode) -> ConnectionFailure? {
    if case .failure(let failure) = survey.answers[node.name] { failure } else { nil }
  }
}
