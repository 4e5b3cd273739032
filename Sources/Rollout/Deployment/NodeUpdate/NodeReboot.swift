internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// Follows a node through a reboot: into a new system on trial, or with the release that it has.
struct NodeReboot: NodeOperation {
  let update: NodeUpdate

  /// Waits until the node has booted its new, unconfirmed NixOS system, and locks it against other runs again.
  func awaitTrialBoot(after previousBootID: String) async throws(SwitchError) {
    progress.updateWait(on: node.name, reason: "the reboot")
    // A system that nobody reaches boots, counts down, and reboots.
    let answer = await awaitAnswer(timeout: NodeUpdate.bootTimeout + update.rollbackTimeout) { answer in
      answer.bootID != previousBootID || !answer.isBusy
    }
    guard let answer else {
      let advice =
        step.systemPreview?.bootsOnce == true
        ? "reset the machine, which then boots the previous system"
        : "choose the previous generation in the boot menu at its console"
      throw .nodeUnavailable(
        lostNodeError(
          state: "it is unknown which system it runs",
          help: advice + "; then run `\(suggestions.command(.status))`"))
    }
    guard answer.bootID != previousBootID else {
      guard let state = try? await shell.switchState(on: node.host), let outcome = state.outcome,
        !outcome.isDone
      else { throw .failed("it has not rebooted", stage: .notActivated) }
      throw .releaseFailed(ReleaseFailure(outcome: outcome, failedSwitch: state, stage: .notActivated))
    }
    // The reboot has ended the lease.
    if let report = try? await context.renewLease(on: node), report.hasErrors {
      throw .nodeUnavailable(report)
    }
    guard answer.status?.release?.digest == step.targetDigest else {
      if answer.status?.triedSystem == step.targetDigest {
        throw .failed("the new system has booted, but was not reached in time")
      }
      throw .failed(
        "it has booted another system: the boot loader did not start the new one, or that did not come up",
        stage: .notActivated)
    }
    _ = try? await shell.run(.nixos(["arrive", "\(update.confirmationWindow)"]), on: node.host)
    log("has booted the new system")
  }

  /// Reboots the node if it needs that or `--reboot always` is set, and waits until it is ready again.
  func rebootIfDue() async throws(ConnectionFailure) -> Report {
    let previous = try await shell.ask(node.host)
    guard context.options.rebootPolicy == .always || previous.needsReboot else { return Report() }
    log("reboots")
    let outcome = try await shell.reboot(node.host)
    guard outcome.isDone else { return context.findings(for: outcome, on: node, message: "cannot reboot") }
    await shell.disconnect(node.host)
    return try await progress.whileWaiting(on: node.name, for: "the reboot") { () throws(ConnectionFailure) in
      try await awaitReboot(after: previous)
    }
  }

  /// Waits until the node has booted again, and checks that it runs the same release and is healthy.
  private func awaitReboot(after previous: NodeAnswer) async throws(ConnectionFailure) -> Report {
    let help = "look at its console, then run `\(suggestions.command(.status))`"
    // The node is still healthy for a moment before it goes down.
    let answer = await awaitAnswer(timeout: node.stopSeconds + NodeUpdate.bootTimeout) {
      $0.bootID != previous.bootID
    }
    guard let answer else { return lostNodeError(state: step.keptReleaseText, help: help) }
    var report = try await context.renewLease(on: node)
    if let expected = previous.status?.release, answer.status?.release?.digest != expected.digest {
      report.merge(
        node.finding(
          ActivationRules.otherSystem,
          message:
            "has booted \(answer.status?.release?.version ?? "without a release"), not \(expected.version)",
          help: "check which disk and which entry the machine boots, then run `\(suggestions.retry)`"))
      return report
    }
    let health = NodeHealth(update: update)
    let outcome = try await health.waitUntilHealthy(timeout: update.confirmationWindow)
    if !outcome.isDone {
      await health.logJournals(of: outcome.units)
      report.merge(
        node.finding(
          RolloutRules.unhealthy,
          message: "is not ready after its reboot: \(outcome.message); \(step.keptReleaseText)", help: help))
    }
    return report
  }

  /// Queries the node until it gives a complete answer that meets the condition. Returns `nil` after the timeout.
  private func awaitAnswer(timeout: Int, where isExpected: (NodeAnswer) -> Bool) async -> NodeAnswer? {
    await Deadline(seconds: timeout).poll {
      guard let answer = try? await shell.ask(node.host) else { return nil }
      // The shutdown may cut an answer short.
      let isComplete = node.system.isWholeSystem ? answer.status?.release != nil : !answer.bootID.isEmpty
      return isComplete && isExpected(answer) ? answer : nil
    }
  }

  /// Returns the error for a node that does not answer after its reboot.
  private func lostNodeError(state: String, help: String) -> Report {
    node.finding(RolloutRules.lost, message: "has not returned from its reboot; \(state)", help: help)
  }
}
