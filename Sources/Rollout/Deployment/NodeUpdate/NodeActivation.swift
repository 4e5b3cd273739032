internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// Follows the activation of a release on a node, and continues one that starts its units in several stages.
struct NodeActivation: NodeOperation {
  let update: NodeUpdate

  /// Waits until the node has finished switching releases. Returns the result and the seconds spent waiting for
  /// services to start, or `nil` if the node stays silent or the switch never ends.
  func awaitSwitchEnd() async -> (state: SwitchState, startupSeconds: Int)? {
    // A switch that fails activates the previous release as well.
    let deadline = Deadline(seconds: 2 * node.activationSeconds)
    // The countdown starts only when the installer has stopped the services, and waited for them.
    let silenceTimeout = node.stopSeconds + update.confirmationWindow + update.rollbackTimeout
    var startupClock: Stopwatch?
    while deadline.remainingSeconds > 0 {
      let state = await Deadline(seconds: silenceTimeout).poll { try? await shell.switchState(on: node.host) }
      guard let state else { break }
      guard state.isRunning else { return (state, startupClock?.seconds ?? 0) }
      if state.failedAt != nil {
        progress.updateWait(on: node.name, reason: ProgressLog.rollbackReason)
      } else if let reason = state.reason {
        startupClock = state.isStopping ? nil : startupClock ?? Stopwatch()
        showWait(reason)
      }
    }
    return nil
  }

  /// Runs each task once the units that it needs are ready, and then starts the remaining units. Returns the first failure.
  func startUnits(runningBetween tasks: [PlannedTask]) async -> ReleaseFailure? {
    var pendingTasks = tasks[...]
    while let units = pendingTasks.first?.awaitedUnits {
      let stage = pendingTasks.prefix { $0.awaitedUnits == units }
      pendingTasks.removeFirst(stage.count)
      guard await waitUntilReady(units) else {
        return ReleaseFailure(reason: "\(units.abridged()) did not become ready")
      }
      if let failure = await runTasks(stage) { return failure }
      if let failure = await continueSwitch(limitedTo: pendingTasks.first?.awaitedUnits ?? []) {
        return failure
      }
    }
    return nil
  }

  /// Waits until the units are ready, which may depend on other nodes. Returns `false` after a timeout.
  private func waitUntilReady(_ units: [String]) async -> Bool {
    // A NixOS node describes only the services that the query names.
    let query = node.system.isDescribedByScripts ? node.fullQuery : node.shortQuery
    return await Deadline(seconds: context.options.confirmationTimeout(for: node)).poll(isEager: true) {
      () -> Bool? in
      let status = try? await shell.ask(node.host, query).status
      return status?.broken.contains(where: units.contains) == false ? true : nil
    } ?? false
  }

  /// Runs tasks one after the other, and returns the first failure.
  private func runTasks(_ tasks: ArraySlice<PlannedTask>) async -> ReleaseFailure? {
    for planned in tasks {
      guard await OneWayGuard(update: update).placeHolds(for: planned.task) else {
        return ReleaseFailure(
          reason: "the old programs cannot be held for the one-way task \(planned.task.name)")
      }
      let report = await context.runTask(
        planned, release: planned.usesStagedRelease ? step.targetDigest : nil)
      guard let error = report.errors.diagnostics.first else { continue }
      if error.code == HistoryRules.bypassedTask.code {
        return ReleaseFailure(reason: error.message, help: error.help)
      }
      if planned.restore != nil { progress.log(error.message) }
      return ReleaseFailure(reason: "task \(planned.task.name) has failed")
    }
    return nil
  }

  /// Has the node start these units, or all remaining ones if there are none. Returns `nil` if that succeeds.
  private func continueSwitch(limitedTo units: [String]) async -> ReleaseFailure? {
    let command = update.updater.makeContinueCommand(
      starting: units, confirmWithin: update.confirmationWindow)
    guard (try? await shell.run(command, on: node.host))?.isDone == true,
      let state = await awaitSwitchEnd()?.state
    else {
      return ReleaseFailure(reason: "its other services could not be started")
    }
    guard let outcome = state.outcome, !outcome.isSwitched else { return nil }
    return ReleaseFailure(outcome: outcome, failedSwitch: state)
  }
}
