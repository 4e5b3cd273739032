internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import Synchronization

/// Switches one node to its next release.
///
/// The release is confirmed only after the node was ready and reached by a new connection. Whatever happens to the
/// operator before that, the node rolls back by itself.
struct NodeSwitch: NodeOperation {
  let update: NodeUpdate

  /// The seconds in which the release must be confirmed.
  private var window: Int { update.confirmationWindow }

  /// Starts the switch and follows it to its confirmation. If the release fails, the node is rolled back.
  func run() async throws(ConnectionFailure) -> Report {
    let hasWork = context.options.startsUnits ? step.needsSwitch : step.action == .install
    guard hasWork else { return try await context.renewLease(on: node) }
    await shell.prepareToReconnect(node.host, within: window)
    let clock = Stopwatch()
    let previousBootID = step.isTrialBoot ? try await shell.ask(node.host).bootID : nil
    let report = try await startSwitch()
    guard !report.hasErrors else { return report }
    return await progress.whileWaiting(on: node.name, for: "the switch") { () -> Report in
      do throws(SwitchError) {
        try await completeSwitch(previousBootID: previousBootID)
        context.oneWayLog.recordEnd(ofOldProgramsOn: node.name)
        await OneWayGuard(update: update).liftHoldsAfterConfirmation()
        log("all services ready after \(clock.seconds) s")
        return Report()
      } catch {
        switch error {
        case .releaseFailed(let failure): return await SwitchRecovery(update: update).rollBack(after: failure)
        case .nodeUnavailable(let report): return report
        }
      }
    }
  }

  /// Runs the phases of a switch that has started, from its activation to its confirmation.
  private func completeSwitch(previousBootID: String?) async throws(SwitchError) {
    let startupSeconds = try await awaitActivation(previousBootID: previousBootID)
    guard context.options.startsUnits else {
      return try await confirmRelease(until: Deadline(seconds: window))
    }
    try await runSwitchTasks()
    let deadline = Deadline(seconds: window)
    if step.isFirstRelease {
      // A first release stays even if it is not ready: it may be waiting for other nodes, and has no predecessor.
      try await confirmRelease(until: deadline)
      try await readmitIfRemoved(until: deadline)
      try await awaitHealth(until: deadline, startupSeconds: startupSeconds)
    } else {
      try await awaitHealth(until: deadline, startupSeconds: startupSeconds)
      try await confirmRelease(until: deadline)
      try await verifyNewSecrets()
    }
  }

  /// Renews this run's lock on the node, adds to its history and starts activating the release, in one remote call.
  private func startSwitch() async throws(ConnectionFailure) -> Report {
    let switchCommand = try await update.updater.makeSwitchCommand(confirmWithin: window)
    let commands =
      [context.leaseCommand(for: node)] + OneWayGuard(update: update).commandsBeforeSwitch
      + context.historyCommands(for: .inProgress) + [switchCommand]
    let hasLease = Mutex(false)
    let result: NodeCommand.Ending
    do throws(ConnectionFailure) {
      result = try await shell.run(commands, on: node.host) { outcome in
        // The first command that succeeds is the one that renews the lease.
        guard outcome.isDone else { return }
        let hadLease = hasLease.withLock { exchange(&$0, with: true) }
        if !hadLease { log(step.announcement) }
      }
    } catch {
      // A switch that takes the network away may cut off the answer to its own start.
      guard hasLease.withLock({ $0 }) else { throw error }
      return Report()
    }
    for failure in result.tolerated { context.logHistoryError(failure.message, on: node) }
    let stoppedAtLease = result.index == 0
    return stoppedAtLease
      ? context.leaseFindings(for: result.outcome, on: node)
      : context.findings(for: result.outcome, on: node, message: "cannot start the update")
  }

  /// Waits until the new release is active. Returns the seconds that the node has spent waiting for services to start.
  ///
  /// - Parameter previousBootID: The boot before the switch, if the node boots into the release.
  private func awaitActivation(previousBootID: String?) async throws(SwitchError) -> Int {
    if let previousBootID {
      try await NodeReboot(update: update).awaitTrialBoot(after: previousBootID)
      return 0
    }
    guard let (state, startupSeconds) = await NodeActivation(update: update).awaitSwitchEnd() else {
      throw .nodeUnavailable(await SwitchRecovery(update: update).makeUnknownStateError())
    }
    if let outcome = state.outcome, !outcome.isSwitched {
      let stage: ReleaseFailure.Stage = outcome.hasFailedInActivation ? .activated : .notActivated
      throw .releaseFailed(ReleaseFailure(outcome: outcome, failedSwitch: state, stage: stage))
    }
    // The unit of the switch has not outlived a reboot, or emergency mode.
    if state.outcome == nil, step.changesSystem { throw .failed("its switch was cut off") }
    return startupSeconds
  }

  /// Runs the tasks that come between the start of two sets of units, such as a migration after its database starts.
  private func runSwitchTasks() async throws(SwitchError) {
    if let failure = await NodeActivation(update: update).startUnits(runningBetween: update.switchTasks) {
      throw .releaseFailed(failure)
    }
  }

  /// Waits until the node's services are ready and stay so.
  private func awaitHealth(until deadline: Deadline, startupSeconds: Int) async throws(SwitchError) {
    // The countdown of an unconfirmed release must leave time to stay ready, and for the confirmation.
    let reserve = max(update.steadySeconds, NodeUpdate.marginSeconds) + NodeUpdate.marginSeconds
    try await retry(until: deadline) { () throws(ConnectionFailure) in
      let timeout = step.isFirstRelease ? window : deadline.remainingSeconds - reserve
      return try await NodeHealth(update: update).waitUntilHealthy(
        timeout: timeout, startupSeconds: startupSeconds)
    }
  }

  /// Logs in again, and then confirms the release. The open connection proves nothing, because it outlives a stopped
  /// sshd, a closed firewall and a removed key.
  private func confirmRelease(until deadline: Deadline) async throws(SwitchError) {
    progress.updateWait(on: node.name, reason: "a new connection", logsChange: false)
    try await retry(until: deadline) { () throws(ConnectionFailure) in
      try await shell.reconnect(node.host)
      return NodeShell.Outcome()
    }
    try await retry(until: deadline) { () throws(ConnectionFailure) in
      let commands = [update.updater.confirmCommand] + context.historyCommands(for: .done)
      let result = try await shell.run(commands, on: node.host)
      for failure in result.tolerated { context.logHistoryError(failure.message, on: node) }
      return result.outcome
    }
  }

  /// Starts the units of a node that `imagegen remove` had taken out of its clusters.
  private func readmitIfRemoved(until deadline: Deadline) async throws(SwitchError) {
    guard step.answer?.isRemoved == true else { return }
    try await retry(until: deadline) { () throws(ConnectionFailure) in
      try await shell.readmit(starting: node.clusterUnits + node.services.flatMap(\.units), on: node.host)
    }
  }

  /// Checks that the changed secrets have arrived. The release has the same name with the old ones.
  private func verifyNewSecrets() async throws(SwitchError) {
    guard !step.changedSecrets.isEmpty else { return }
    let answer = await Deadline(seconds: window).poll { try? await shell.ask(node.host, node.fullQuery) }
    guard let answer else {
      throw .failed("it does not say whether its secrets were replaced", stage: .confirmed)
    }
    if let path = step.changedSecrets.first(where: { answer.secrets[$0] == step.answer?.secrets[$0] }) {
      throw .failed("\(path) was not replaced", stage: .confirmed)
    }
  }

  /// Repeats a command while the node is unreachable or busy. Throws if the command fails or the deadline passes.
  private func retry(
    until deadline: Deadline, _ command: () async throws(ConnectionFailure) -> NodeShell.Outcome
  ) async throws(SwitchError) {
    var lastError = ""
    let outcome = await deadline.poll { () -> NodeShell.Outcome? in
      do throws(ConnectionFailure) {
        let outcome = try await command()
        if !outcome.isBusy { return outcome }
        lastError = "is busy"
      } catch {
        lastError = error.message
      }
      return nil
    }
    guard let outcome else { throw .failed("it could not be reached within \(window) s, as it \(lastError)") }
    if outcome.isDone { return }
    if outcome.hasOtherRelease { throw .failed("it was not ready and reached within \(window) s") }
    throw .releaseFailed(ReleaseFailure(outcome: outcome))
  }
}
