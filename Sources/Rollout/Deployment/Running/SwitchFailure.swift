internal import Bundles
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import Host
internal import NodeConnections
internal import RolloutPlanning

/// Why a node does not keep its new release.
struct SwitchProblem {
  let reason: String
  /// What the node said, if a command failed.
  private(set) var outcome: NodeShell.Outcome?
  /// The switch, if that is what failed: the node has then gone back already.
  private(set) var failedSwitch: SwitchState?

  init(_ reason: String) { self.reason = reason }

  init(_ outcome: NodeShell.Outcome, failedSwitch: SwitchState? = nil) {
    (reason, self.outcome, self.failedSwitch) = (outcome.message, outcome, failedSwitch)
  }
}

/// What follows a switch that went wrong. What the node runs then is asked, never assumed.
extension NodeSwitch {
  var lost: Report {
    node.finding(
      RolloutRules.lost, "does not answer after the switch",
      help:
        "check its network, then run `\(context.next.command(.status))`; the node rolls back automatically")
  }

  /// Shows the journal, has the node go back, and says what it runs then.
  func failure(_ problem: SwitchProblem) async -> Report {
    guard let failed = await settled() else { return lost }
    var (reason, units) = (problem.reason, problem.outcome?.units ?? [])
    if let state = problem.failedSwitch {
      // The journal may have dropped the installer's lines.
      if state.failedAt == nil, let message = failed.status?.lastRun?.message { reason = message }
      if units.isEmpty, let unit = failed.status?.lastRun?.unit { units = [unit] }
      if units.isEmpty { for line in state.lines.suffix(10) { context.tell(node, "| \(line)") } }
    }
    units += (failed.status?.broken ?? []).filter { !units.contains($0) }
    let suspect = await showJournal(of: units, until: problem.failedSwitch?.failedAt)
    if failed.status?.unconfirmed != nil {
      context.tell(node, "rolls back")
      context.talk.update(node.name, reason: RolloutTalk.rollbackReason)
      _ = try? await updater.revert()
    }
    guard var answer = await settled() else { return lost }
    // A database keeps the password that a task has given it, so the way back is not over until the task has run again.
    let tasks: [PlannedTask] = interlude.filter(\.passesSecrets)
    if !tasks.isEmpty, let active = answer.status?.release, active.id == step.former?.id {
      if let second = await play(tasks) { reason += "; with the former secrets, \(second.reason)" }
      guard let later = await settled() else { return lost }
      answer = later
    }
    if !step.isTrialBoot, let boot = step.answer?.bootID, boot != answer.bootID {
      reason += ", and it has rebooted"
    }
    let active = answer.status?.release.map { "release \($0.version) is active" } ?? "no release is active"
    guard answer.status?.isInterrupted != true, answer.status?.unconfirmed == nil else {
      return node.finding(
        RolloutRules.lost, "could not roll back: \(reason); \(active)",
        help: node.system.stuckHelp(context.next))
    }
    let late: [String] = await awaitFormerServices(after: answer)
    let state: String = active + (late.isEmpty ? "" : ", but not ready: \(late.abridged())")
    await watch.tidyUp()
    // The next attempt is another release, which deserves its twin.
    let again = "then run `\(context.next.dropping("skip", [DeploymentChoices.twins]).afterEdit)`"
    let help =
      suspect.map { "\($0.cause); \($0.remedy), \(again)" }
      ?? problem.outcome?.refusals.first?.help(context.next) ?? "\(remedy(for: units)), \(again)"
    let back =
      step.isFirst || context.choices.goal != .release || context.opener == node.name
      ? "" : "; or roll back the other nodes with `\(context.next.command(.rollback, "--last", "--yes"))`"
    return node.finding(
      RolloutRules.failed, "failed: \(reason); \(state)",
      help: help + waiver(for: problem.outcome) + back + SecretDelivery(step).suspicion(context.next))
  }

  /// The node itself only starts them on its way back. Returns the units that were ready before the step, and are not now.
  private func awaitFormerServices(after answer: NodeAnswer) async -> [String] {
    guard step.sendsSecrets || step.rollback != nil, var status = answer.status,
      status.release?.id == step.former?.id
    else { return [] }
    let ready: [String] = (step.answer?.status?.services ?? []).filter(\.isReady).map(\.unit)
    let starting = { (status: NodeStatus) -> String? in
      status.broken.first { ready.contains($0) && !status.idle.contains($0) }
    }
    _ = await Deadline(seconds: context.choices.confirmation(of: node)).poll(isEager: true) { () -> Bool? in
      guard let unit = starting(status), !HostInterruption.isWanted else { return true }
      context.talk.update(node.name, reason: "\(unit) to be ready again")
      status = (try? await shell.ask(node.host, node.question).status) ?? status
      return starting(status) == nil ? true : nil
    }
    return status.broken.filter(ready.contains)
  }

  /// Says if a node that is done is no longer well. Whether the rollout can do without a silent one is for its groups to say.
  func relapse() async -> Report {
    let outcome = await context.talk.waiting(node.name, for: "its services") {
      try? await health(seconds: window / 2, steady: 0)
    }
    guard let outcome else {
      return node.finding(
        RolloutRules.unhealthy, "could not be asked whether it is still ready",
        help: "run `\(context.next.command(.status))`", severity: .warning)
    }
    guard !outcome.isDone else { return Report() }
    _ = await showJournal(of: outcome.units, until: nil)
    let back =
      step.action == .install
      ? "if the release is at fault, run `\(context.next.command(.rollback, "--last", "--yes"))`; otherwise "
      : ""
    return node.finding(
      RolloutRules.unhealthy, "has failed since its update: \(outcome.message)",
      help: back + "repair the node, then run `\(context.next.again)`")
  }

  private func remedy(for units: [String]) -> String {
    step.rollback != nil && units.contains(where: node.profile.existingUnits.contains)
      ? "restore the service's earlier `health` if that has changed, or fix the cause"
      : step.socketAdvice(for: node.services(withUnits: units)) ?? "fix the cause"
  }

  private func waiver(for outcome: NodeShell.Outcome?) -> String {
    guard let outcome, outcome.isAboutOtherUnits,
      node.services(withUnits: outcome.units).isEmpty
    else { return "" }
    let options = outcome.units.map { " --allow-failed " + shellWord($0) }.joined()
    return "; or accept the failure with `\(context.next.again)\(options)`"
  }

  /// Shows the end of what units have logged under the new release, and says if that points to a sandbox.
  func showJournal(of units: [String], until failure: Int?) async -> SandboxSuspect? {
    var suspect: SandboxSuspect?
    for unit in units.prefix(3) {
      guard let lines = try? await shell.journal(of: unit, lines: 300, until: failure, on: node.host) else {
        context.tell(node, "cannot read the journal of \(unit)")
        continue
      }
      let found = context.show(lines, of: unit, in: node.sandbox(of: unit), on: node)
      suspect = suspect ?? found
    }
    return suspect
  }

  /// The node's answer once nothing is changing on it.
  private func settled() async -> NodeAnswer? {
    await Deadline(seconds: wayBack).poll {
      (try? await shell.ask(node.host, node.question)).flatMap { $0.isBusy ? nil : $0 }
    }
  }
}
