internal import Diagnostics
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// Takes one node to its next release.
///
/// The release is confirmed only after the node was ready and reached by a new connection. Whatever happens to the operator
/// before that, the node goes back by itself. What a failed node runs is asked afterwards, never assumed.
struct NodeSwitch: Sendable {
  let step: DeploymentStep
  let updater: any NodeUpdater
  let context: RunContext

  private var node: DeploymentNode { step.node }
  private var shell: NodeShell { context.shell }
  private var window: Int { context.choices.confirmation(of: node) }

  /// Limits in seconds: of going back, and of a server's firmware and boot.
  private static let (revertLimit, bootLimit) = (60, 900)

  /// Brings the release. A copy that was cut off goes on where it was.
  func stage() async throws(ConnectionFailure) -> Report {
    if step.action == .install { context.tell(node, "gets release \(node.release?.version ?? "")") }
    var outcome: NodeShell.Outcome?
    for _ in 0..<2 where outcome?.isBusy ?? true { outcome = try? await updater.stage() }
    if let outcome, !outcome.isBusy { return context.refusal(outcome, node, "cannot take the release") }
    return context.refusal(try await updater.stage(), node, "cannot take the release")
  }

  func run() async throws(ConnectionFailure) -> Report {
    let held = try await context.hold(node)
    guard !held.hasErrors, step.action != .reboot else { return held }
    context.tell(node, "switches: \(step.change)")
    // A switch that takes the network away may cut off the answer to its own start.
    if let begun = try? await updater.begin(confirmWithin: window), !begun.isDone {
      return context.refusal(begun, node, "cannot start the update")
    }
    // The countdown starts only when the installer has waited for the services, for up to two minutes.
    switch await end(silence: 120 + window + Self.revertLimit) {
    case nil, .running: return lost
    case .ended(0), .ended(34), .ended(50), .forgotten: break
    case .ended(let status):
      let said = try? await shell.ask(node.host, route: .fresh).status?.lastMessage
      return await failure(said ?? "the switch exited with status \(status)")
    }
    if let problem = await (step.isFirst ? keepFirst() : keep()) { return await failure(problem) }
    context.tell(node, "all services ready")
    return Report()
  }

  /// Health, then the confirmation; what went wrong.
  private func keep() async -> String? {
    let deadline = Deadline(seconds: window)
    if let problem = await problem(
      until: deadline,
      { () throws(ConnectionFailure) in try await updater.health(seconds: max(1, deadline.seconds - 10)) })
    {
      return problem
    }
    if let problem = await problem(until: deadline, updater.confirm) { return problem }
    // A release with the old secrets has the same name as with the new ones.
    guard !step.secrets.isEmpty, let answer = try? await shell.ask(node.host, node.question, route: .fresh)
    else { return nil }
    return step.secrets.first { answer.secrets[$0] == step.answer?.secrets[$0] }.map {
      "\($0) was not replaced"
    }
  }

  /// A first release stays even if it is not ready: it may be waiting for other nodes, and there is nothing to return to.
  private func keepFirst() async -> String? {
    let deadline = Deadline(seconds: window)
    if let problem = await problem(until: deadline, updater.confirm) { return problem }
    if step.answer?.isRemoved == true {
      _ = try? await shell.readmit(
        starting: node.clusterUnits + node.services.flatMap(\.units), on: node.host)
    }
    return await problem(until: deadline) { () throws(ConnectionFailure) in
      try await updater.health(seconds: window)
    }
  }

  /// Repeats a command while the node cannot be reached or is busy; `nil` once it is done.
  private func problem(
    until deadline: Deadline, _ command: () async throws(ConnectionFailure) -> NodeShell.Outcome
  ) async -> String? {
    let outcome = await deadline.poll { (try? await command()).flatMap { $0.isBusy ? nil : $0 } }
    guard let outcome else { return "it could not be reached within \(window) s" }
    // 29: another release is active.
    return outcome.isDone
      ? nil : outcome.status == 29 ? "it was not ready and reached within \(window) s" : outcome.message
  }

  /// Waits for the end of the switch; `nil` after so many seconds without an answer.
  private func end(silence: Int) async -> NodeShell.Progress? {
    // A switch that fails activates the previous release as well.
    let limit = Deadline(seconds: 2 * node.activationSeconds)
    while true {
      let progress = await Deadline(seconds: silence).poll { try? await shell.progress(on: node.host) }
      guard progress == .running, limit.seconds > 0 else { return progress }
    }
  }

  private var lost: Report {
    node.finding(
      RolloutRules.lost, "does not answer after the switch",
      help: "check its network, then run `\(context.next.command("status"))`; the node goes back by itself")
  }

  /// Shows the journal, has the node go back, and says what it runs then.
  private func failure(_ reason: String) async -> Report {
    guard let failed = await settled(within: window + Self.revertLimit) else { return lost }
    let broken = failed.status?.broken ?? []
    let units = (broken.isEmpty ? node.services.flatMap(\.units).filter(reason.contains) : broken).prefix(3)
    for line in (try? await shell.journal(of: Array(units), on: node.host)) ?? [] {
      context.tell(node, "| \(line)")
    }
    if failed.status?.unconfirmed != nil {
      context.tell(node, "goes back")
      _ = try? await updater.revert()
    }
    guard let answer = await settled(within: window + Self.revertLimit) else { return lost }
    let active = answer.status?.release.map { "release \($0.version) is active" } ?? "no release is active"
    guard answer.status?.isInterrupted != true, answer.status?.unconfirmed == nil else {
      return node.finding(
        RolloutRules.lost, "could not go back: \(reason); \(active)",
        help: node.isNixOS ? "reboot the node" : "fix the cause, then run `\(context.next.again)`")
    }
    let back =
      step.isFirst || context.choices.goal != .release
      ? "" : "; or take back the other nodes with `\(context.next.command("deploy", "--rollback", "--yes"))`"
    return node.finding(
      RolloutRules.failed, "failed: \(reason); \(active)",
      help: "fix the cause, then run `\(context.next.again)`" + back)
  }

  /// The node's answer once nothing is changing on it.
  private func settled(within seconds: Int) async -> NodeAnswer? {
    await Deadline(seconds: seconds).poll {
      (try? await shell.ask(node.host, node.question, route: .fresh)).flatMap { $0.isBusy ? nil : $0 }
    }
  }

  /// Reboots the node if the operator has asked for that, and waits until it is ready again.
  func reboot() async throws(ConnectionFailure) -> Report {
    let before = try await shell.ask(node.host, route: .fresh)
    guard context.choices.reboot == .always || before.needsReboot else { return Report() }
    context.tell(node, "reboots")
    let begun = try await shell.reboot(node.host)
    guard begun.isDone else { return context.refusal(begun, node, "cannot reboot") }
    await shell.disconnect(node.host)
    // The node is still healthy for a moment before it goes down.
    let booted = await Deadline(seconds: Self.bootLimit).poll {
      (try? await shell.ask(node.host, route: .fresh)).flatMap { $0.bootID == before.bootID ? nil : $0 }
    }
    let help = "look at its console, then run `\(context.next.command("status"))`"
    guard booted != nil else {
      return node.finding(RolloutRules.lost, "has not returned from its reboot", help: help)
    }
    var report = try await context.hold(node)
    let health = try await updater.health(seconds: window)
    if !health.isDone {
      report.merge(
        node.finding(RolloutRules.unhealthy, "is not ready after its reboot: \(health.message)", help: help))
    }
    return report
  }
}
