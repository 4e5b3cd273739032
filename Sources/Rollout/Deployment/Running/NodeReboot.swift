internal import Diagnostics
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// Reboots: into a new system on trial, and of a node that has its release already.
extension NodeSwitch {
  /// Seconds for a server's firmware and boot.
  static let bootLimit = 900

  /// Waits until the node runs its new system; otherwise the findings.
  func trialBoot(after boot: String) async -> Report {
    context.talk.update(node.name, reason: "the reboot")
    // A system that nobody reaches boots, counts down, and reboots.
    guard let answer = await answer(within: Self.bootLimit + wayBack, { $0.bootID != boot || !$0.isBusy })
    else {
      return node.finding(
        RolloutRules.lost, "has not returned from its reboot",
        help: (step.system?.bootsOnce == true
          ? "reset the machine, which then boots the previous system"
          : "choose the previous generation in the boot menu at its console")
          + "; then run `\(context.next.command(.status))`")
    }
    guard answer.bootID != boot else {
      guard let state = try? await shell.switchState(on: node.host), let outcome = state.outcome,
        !outcome.isDone
      else { return await failure(SwitchProblem("it has not rebooted")) }
      return await failure(SwitchProblem(outcome, failedSwitch: state))
    }
    // The reboot has ended the lease.
    if let held = try? await context.hold(node), held.hasErrors { return held }
    guard answer.status?.release?.digest == step.target else {
      return await failure(
        SwitchProblem(
          answer.status?.triedSystem == step.target
            ? "the new system has booted, but was not reached in time"
            : "it has booted another system: the boot loader did not start the new one, or that did not come up"
        ))
    }
    _ = try? await shell.run(.nixos(["arrive", "\(window)"]), on: node.host)
    context.tell(node, "has booted the new system")
    return Report()
  }

  /// Reboots the node if the operator has asked for that, and waits until it is ready again.
  func reboot() async throws(ConnectionFailure) -> Report {
    let before = try await shell.ask(node.host)
    guard context.choices.reboot == .always || before.needsReboot else { return Report() }
    context.tell(node, "reboots")
    let begun = try await shell.reboot(node.host)
    guard begun.isDone else { return context.refusal(begun, node, "cannot reboot") }
    await shell.disconnect(node.host)
    return try await context.talk.waiting(node.name, for: "the reboot") { () throws(ConnectionFailure) in
      try await returns(from: before)
    }
  }

  private func returns(from before: NodeAnswer) async throws(ConnectionFailure) -> Report {
    let help = "look at its console, then run `\(context.next.command(.status))`"
    // The node is still healthy for a moment before it goes down.
    guard let booted = await answer(within: node.stopSeconds + Self.bootLimit, { $0.bootID != before.bootID })
    else { return node.finding(RolloutRules.lost, "has not returned from its reboot", help: help) }
    var report = try await context.hold(node)
    if let wanted = before.status?.release, booted.status?.release?.digest != wanted.digest {
      report.merge(
        node.finding(
          ActivationRules.otherSystem,
          "has booted \(booted.status?.release?.version ?? "without a release"), not \(wanted.version)",
          help: "check which disk and which entry the machine boots, then run `\(context.next.again)`"))
      return report
    }
    let health = try await health(seconds: window)
    if !health.isDone {
      _ = await showJournal(of: health.units, until: nil)
      report.merge(
        node.finding(RolloutRules.unhealthy, "is not ready after its reboot: \(health.message)", help: help))
    }
    return report
  }

  private func answer(within seconds: Int, _ isWanted: (NodeAnswer) -> Bool) async -> NodeAnswer? {
    await Deadline(seconds: seconds).poll {
      guard let answer = try? await shell.ask(node.host) else { return nil }
      // The shutdown may cut an answer short.
      let isWhole = node.system.isWholeSystem ? answer.status?.release != nil : !answer.bootID.isEmpty
      return isWhole && isWanted(answer) ? answer : nil
    }
  }
}
