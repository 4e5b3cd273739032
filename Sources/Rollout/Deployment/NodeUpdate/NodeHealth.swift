internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SandboxAdvice

/// Checks the health of a node after its switch, and shows the journals of units that fail.
struct NodeHealth: NodeOperation {
  let update: NodeUpdate

  private static let journalUnitLimit: Int = 3
  private static let journalLineLimit: Int = 300

  /// Waits for the profile's services to be ready, and then for the node's other units.
  ///
  /// - Parameters:
  ///   - startupSeconds: The part of `--confirm-within` that the switch has used already.
  ///   - steadySeconds: The time for which services must stay ready, or `nil` for the profile's.
  func waitUntilHealthy(timeout: Int, startupSeconds: Int = 0, steadySeconds: Int? = nil)
    async throws(ConnectionFailure) -> NodeShell.Outcome
  {
    let margin = NodeUpdate.marginSeconds
    let remainingSeconds = context.options.confirmWithin.map { max($0 - startupSeconds, margin) } ?? timeout
    progress.updateWait(on: node.name, reason: "its services to stay ready", logsChange: false)
    let steadySeconds = steadySeconds ?? update.steadySeconds
    let deadline = Deadline(seconds: timeout + max(steadySeconds, margin))
    let wait = HealthWait(seconds: max(1, min(timeout, remainingSeconds)), steady: steadySeconds) {
      showWait($0)
    }
    let outcome = try await update.updater.waitUntilHealthy(wait)
    guard outcome.isDone else { return outcome }
    return try await update.unitWatch.waitForUnits(until: deadline, steadySeconds: margin)
  }

  /// Reports an error if an updated node is no longer healthy. A silent node is only a warning, because its quorum
  /// groups decide whether the rollout can do without it.
  func recheck() async -> Report {
    let outcome = await progress.whileWaiting(on: node.name, for: "its services") {
      try? await waitUntilHealthy(timeout: update.confirmationWindow / 2, steadySeconds: 0)
    }
    guard let outcome else {
      return node.finding(
        RolloutRules.unhealthy, message: "could not be asked whether it is still ready",
        help: "run `\(suggestions.command(.status))`", severity: .warning)
    }
    guard !outcome.isDone else { return Report() }
    await logJournals(of: outcome.units)
    let rollbackHelp =
      step.action == .install
      ? "if the release is at fault, run `\(suggestions.command(.rollback, "--last", "--yes"))`; otherwise "
      : ""
    return node.finding(
      RolloutRules.unhealthy,
      message: "has failed since its update: \(outcome.message); \(step.keptReleaseText)",
      help: rollbackHelp + "repair the node, then run `\(suggestions.retry)`")
  }

  /// Logs the end of the units' journals. Returns the first systemd sandbox setting that may explain a failure.
  @discardableResult
  func logJournals(of units: [String], until failureTime: Int? = nil) async -> SandboxSuspect? {
    var firstSuspect: SandboxSuspect?
    for unit in units.prefix(Self.journalUnitLimit) {
      let lines = try? await shell.journal(
        of: unit, lines: Self.journalLineLimit, until: failureTime, on: node.host)
      guard let lines else {
        log("cannot read the journal of \(unit)")
        continue
      }
      let sandbox = ServiceSandbox(unit: unit, on: node.profile)
      let suspect = context.logJournal(lines, of: unit, sandbox: sandbox, on: node)
      firstSuspect = firstSuspect ?? suspect
    }
    return firstSuspect
  }
}
