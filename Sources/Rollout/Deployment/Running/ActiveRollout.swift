internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import Host
internal import NodeConnections
internal import RolloutPlanning

/// A rollout in progress: the update of each node, and the operations that several phases share.
struct ActiveRollout: Sendable {
  @Indirect private(set) var plan: DeploymentPlan
  @Indirect private(set) var context: ExecutionContext
  private(set) var updates: [Name: NodeUpdate] = [:]

  init(plan: DeploymentPlan, context: ExecutionContext) {
    self.plan = plan
    self.context = context
    for wave in plan.schedule.waves {
      for step in plan.steps(in: wave) {
        updates[step.node.name] = NodeUpdate(step: step, wave: wave, plan: plan, context: context)
      }
    }
  }

  /// The nodes that change, in order of name.
  var nodes: [FleetNode] { plan.nodes.filter { updates[$0.name] != nil } }

  /// The command line that continues the rollout after it has stopped.
  var resumeCommand: String {
    plan.options.goal == .release && plan.steps.values.allSatisfy { $0.action == .install }
      ? context.suggestions.command(.deploy, "--resume", "--yes") : context.suggestions.retry
  }

  /// Runs `body` with the update of each node concurrently, and merges the findings.
  func forEachUpdate(
    of nodes: [FleetNode], maxConcurrent: Int = 64,
    _ body: @escaping @Sendable (NodeUpdate) async throws(ConnectionFailure) -> Report
  ) async -> Report {
    await context.runOnEach(nodes, maxConcurrent: maxConcurrent) { node throws(ConnectionFailure) in
      guard let update = updates[node.name] else { return Report() }
      return try await body(update)
    }
  }

  /// Runs tasks one after the other, and returns the errors of the first that fails.
  func runTasks(_ tasks: [PlannedTask]) async -> Report {
    for task in tasks {
      // After Ctrl-C, the wave reports where the run has stopped.
      if HostInterruption.isWanted, task.usesStagedRelease { break }
      let step = task.usesStagedRelease ? plan.steps[task.node.name] : nil
      let help = step.map { SecretDelivery($0).recoveryHelp(suggestions: context.suggestions) }
      let report = await context.runTask(task, release: step?.targetDigest, extraHelp: help ?? "")
      if report.hasErrors { return report }
    }
    return Report()
  }

  /// Checks that the nodes of finished waves are still healthy, because a release may fail after its confirmation.
  func recheckHealth(of waves: ArraySlice<RolloutPlan.Wave>) async -> Report {
    guard !HostInterruption.isWanted else { return Report() }
    let nodes = waves.flatMap(plan.steps(in:)).filter { !$0.isFirstRelease }.map(\.node)
    return await forEachUpdate(of: nodes) { await NodeHealth(update: $0).recheck() }
  }

  /// Runs work that Ctrl-C may end at once by cutting the connections, which a node survives at any moment.
  /// The work must not change a running service.
  ///
  /// - Parameter nextNode: The node that the error names after an interruption.
  func runInterruptibly(before nextNode: FleetNode?, _ work: () async -> Report) async -> Report {
    let report = await HostInterruption.endingChildren { await work() }
    guard HostInterruption.isWanted, let nextNode else { return report }
    for node in plan.nodes { await context.shell.disconnect(node.host) }
    return interruptionError(before: nextNode)
  }

  /// Returns the error that says at which node Ctrl-C has stopped the rollout.
  func interruptionError(before node: FleetNode) -> Report {
    node.finding(
      RolloutRules.interrupted, message: "was next when the rollout was interrupted",
      help: "run `\(resumeCommand)` to continue")
  }
}
