internal import Bundles
internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import FleetModel
internal import Host
internal import NodeConnections
internal import RolloutPlanning
internal import SandboxAdvice

/// Rolls a node back after a failed switch. It always queries what the node runs, and never assumes it.
struct SwitchRecovery: NodeOperation {
  let update: NodeUpdate

  private struct Diagnosis {
    var reason: String
    var failedUnits: [String]
    var sandboxSuspect: SandboxSuspect?
  }

  private static let switchOutputLineLimit: Int = 10

  /// Returns the error for a node whose switch or rollback has not ended in time, with the cause of a known failure.
  func makeUnknownStateError(afterFailure reason: String? = nil) async -> Report {
    let isBusy = (try? await shell.ask(node.host))?.isBusy == true
    let problem = isBusy ? "has not finished its switch" : "does not answer after the switch"
    let cause = reason.map { ", which has failed: \($0)" } ?? ""
    let advice = isBusy ? "wait for it" : "check its network"
    return node.finding(
      RolloutRules.lost, message: "\(problem)\(cause); it is unknown which release it runs",
      help: "\(advice), then run `\(suggestions.command(.status))`; "
        + "the node rolls back automatically unless its release is confirmed")
  }

  /// Logs the journals of the failed units, rolls the node back, and returns an error that says what it runs then.
  func rollBack(after failure: ReleaseFailure) async -> Report {
    guard let failedState = await awaitIdleNode() else {
      return await makeUnknownStateError(afterFailure: failure.reason)
    }
    var failure = failure
    var diagnosis = await diagnose(failure, status: failedState.status)
    if failedState.status?.unconfirmed != nil {
      failure.stage = .activated
      log("rolls back")
      progress.updateWait(on: node.name, reason: ProgressLog.rollbackReason)
      _ = try? await update.updater.beginRollback()
    }
    guard let answer = await awaitRollback(updating: &diagnosis) else {
      return await makeUnknownStateError(afterFailure: diagnosis.reason)
    }
    if !step.isTrialBoot, let bootID = step.answer?.bootID, bootID != answer.bootID {
      diagnosis.reason += ", and it has rebooted"
    }

    let result = FailedSwitchResult(step: step, failure: failure, answer: answer)
    var state = result.text
    guard result.isFinal || step.onlyRestartsUnits else {
      return node.finding(
        RolloutRules.lost, message: "could not roll back: \(diagnosis.reason); \(state)",
        help: node.system.failedRollbackHelp(suggestions: suggestions))
    }
    let holds = await OneWayGuard(update: update).settleHolds(after: answer)
    guard holds.isEmpty else {
      return await makeHeldUnitsError(holds, state: state, diagnosis, outcome: failure.outcome)
    }
    let unreadyUnits = await awaitPreviousServices(after: answer)
    if !unreadyUnits.isEmpty { state += ", but not ready: \(unreadyUnits.abridged())" }
    await update.unitWatch.restartFailedUnits()
    return node.finding(
      RolloutRules.failed, message: "failed: \(diagnosis.reason); \(state)",
      help: failure.help ?? help(for: diagnosis, outcome: failure.outcome))
  }

  /// Returns the error for a node that has rolled back, and keeps the programs from before a one-way task stopped.
  private func makeHeldUnitsError(
    _ holds: [OneWayHold], state: String, _ diagnosis: Diagnosis, outcome: NodeShell.Outcome?
  ) async -> Report {
    context.oneWayLog.recordEnd(ofOldProgramsOn: node.name)
    await update.unitWatch.restartFailedUnits()
    let explanations = holds.map(\.explanation).joined(separator: "; ")
    return node.finding(
      RolloutRules.failed, message: "failed: \(diagnosis.reason); \(state), but \(explanations)",
      help: help(for: diagnosis, outcome: outcome) + "; or, "
        + suggestions.advice(forLifting: holds, on: node))
  }

  /// Finds the cause of a failure and the units that have failed, and logs their journals.
  private func diagnose(_ failure: ReleaseFailure, status: NodeStatus?) async -> Diagnosis {
    var reason = failure.reason
    var units = failure.outcome?.units ?? []
    if let state = failure.failedSwitch {
      // The journal may have dropped the installer's lines.
      if state.failedAt == nil, let message = status?.lastRun?.message { reason = message }
      if units.isEmpty, let unit = status?.lastRun?.unit { units = [unit] }
      if units.isEmpty {
        for line in state.lines.suffix(Self.switchOutputLineLimit) { log("| \(line)") }
      }
    }
    units += (status?.broken ?? []).filter { !units.contains($0) }
    let suspect = await NodeHealth(update: update).logJournals(
      of: units, until: failure.failedSwitch?.failedAt)
    return Diagnosis(reason: reason, failedUnits: units, sandboxSuspect: suspect)
  }

  /// Waits for the end of the rollback, and returns the node's state, or `nil` if it does not answer.
  ///
  /// A database keeps the password that a task has given it, so such tasks run again with the previous secrets.
  private func awaitRollback(updating diagnosis: inout Diagnosis) async -> NodeAnswer? {
    guard let answer = await awaitIdleNode() else { return nil }
    let tasks = update.switchTasks.filter(\.passesSecrets)
    guard !tasks.isEmpty, let active = answer.status?.release, active.id == step.currentRelease?.id else {
      return answer
    }
    if let failure = await NodeActivation(update: update).startUnits(runningBetween: tasks) {
      diagnosis.reason += "; with the former secrets, \(failure.reason)"
    }
    return await awaitIdleNode()
  }

  /// Waits for the services of the previous release, which a rollback only starts. Returns the units that were ready
  /// before the step, and still are not.
  private func awaitPreviousServices(after answer: NodeAnswer) async -> [String] {
    guard step.sendsSecrets || step.rollbackTarget != nil, var status = answer.status,
      status.release?.id == step.currentRelease?.id
    else { return [] }
    let expectedUnits = (step.answer?.status?.services ?? []).filter(\.isReady).map(\.unit)
    let startingUnit = { (status: NodeStatus) -> String? in
      status.broken.first { expectedUnits.contains($0) && !status.idle.contains($0) }
    }
    let deadline = Deadline(seconds: context.options.confirmationTimeout(for: node))
    _ = await deadline.poll(isEager: true) { () -> Bool? in
      guard let unit = startingUnit(status), !HostInterruption.isWanted else { return true }
      progress.updateWait(on: node.name, reason: "\(unit) to be ready again")
      status = (try? await shell.ask(node.host, node.fullQuery).status) ?? status
      return startingUnit(status) == nil ? true : nil
    }
    return status.broken.filter(expectedUnits.contains)
  }

  /// Queries the node until no switch or rollback is running on it. Returns its answer, or `nil` after a timeout.
  private func awaitIdleNode() async -> NodeAnswer? {
    await Deadline(seconds: update.rollbackTimeout).poll {
      (try? await shell.ask(node.host, node.fullQuery)).flatMap { $0.isBusy ? nil : $0 }
    }
  }

  /// Returns the help for a failed release: the likeliest fix, followed by the alternatives.
  private func help(for diagnosis: Diagnosis, outcome: NodeShell.Outcome?) -> String {
    // The next attempt is another release, which should get its trial instance.
    let nextAttempt = suggestions.removingOption("skip", values: [DeploymentOptions.trialInstanceRule])
    let retry = "then run `\(nextAttempt.retryAfterEdit)`"
    var help =
      diagnosis.sandboxSuspect.map { "\($0.cause); \($0.remedy), \(retry)" }
      ?? outcome?.refusals.first?.help(using: suggestions)
      ?? "\(advice(for: diagnosis)), \(retry)"
    if let outcome, outcome.isAboutOtherUnits, node.services(withUnits: outcome.units).isEmpty {
      let arguments = outcome.units.map { " --allow-failed " + shellWord($0) }.joined()
      help += "; or accept the failure with `\(suggestions.retry)\(arguments)`"
    }
    if context.options.goal == .release, !step.isFirstRelease, context.firstUpdatedNode != node.name {
      help += "; or roll back the other nodes with `\(suggestions.command(.rollback, "--last", "--yes"))`"
    }
    if case .restart = step.action {
      help += "; if the release is at fault, run `\(suggestions.command(.rollback))`"
    }
    return help + update.secretDelivery.recoveryHelp(suggestions: suggestions)
  }

  /// Returns the first thing to try for the failed units.
  private func advice(for diagnosis: Diagnosis) -> String {
    let units = diagnosis.failedUnits
    if step.rollbackTarget != nil, units.contains(where: node.profile.existingUnits.contains) {
      return "restore the service's earlier `health` if that has changed, or fix the cause"
    }
    let sandboxes = units.lazy.compactMap { ServiceSandbox(unit: $0, on: node.profile) }
    return step.socketAdvice(for: node.services(withUnits: units))
      ?? sandboxes.compactMap { $0.generalAdvice(forFailure: diagnosis.reason) }.first
      ?? "fix the cause"
  }
}
