internal import FleetAccess
internal import Bundles
internal import Diagnostics
internal import FleetModel
internal import NodeConnections

/// The tasks around the step of one node. Those after it undo what those before it have done, such as draining the node, so
/// they run however the step ends, and the node remembers them until they have succeeded.
struct UpdateTasks: Sendable {
  let step: DeploymentStep
  let plan: DeploymentPlan
  let context: ExecutionContext

  private var node: FleetNode { step.node }

  func runBeforeUpdate() async -> Report {
    var report: Report = node.tasksAfterUpdate.isEmpty ? Report() : await remember(true)
    for task in plan.tasks(before: step) where !report.hasErrors {
      report.merge(await context.runTask(task, on: node))
    }
    return report
  }

  /// - Parameter hasFailed: The node may be lost, or run a release without some of the profile's services.
  func runAfterUpdate(hasFailed: Bool) async -> Report {
    guard !node.tasksAfterUpdate.isEmpty else { return Report() }
    var services: [FleetNode.Service] = node.services
    if hasFailed || !step.sendsSecrets {
      let answer: NodeAnswer
      do throws(ConnectionFailure) {
        answer = try await context.shell.ask(node.host, node.shortQuery)
      } catch {
        context.log("cannot run its tasks after the update; the next `deploy` runs them", on: node)
        return hasFailed ? Report() : node.finding(for: error, suggestions: context.suggestions)
      }
      guard let status = answer.status, status.release != nil else { return Report() }
      let known: [String] = status.services.map(\.unit) + status.idle
      services.removeAll { !known.isEmpty && !$0.units.isEmpty && !$0.units.contains(where: known.contains) }
    }
    for task in services.flatMap(\.tasks) where task.declaration.trigger == .afterUpdate {
      let report: Report = await context.runTask(task, on: node)
      guard !report.hasErrors else { return report }
    }
    return await remember(false)
  }

  private func remember(_ isOwed: Bool) async -> Report {
    await node.reportingConnectionFailure(suggestions: context.suggestions) {
      () async throws(ConnectionFailure) in
      let outcome: NodeShell.Outcome = try await context.shell.owe(tasks: isOwed, on: node.host)
      // A full disk may be why the node has to change.
      if !outcome.isDone {
        context.log("cannot remember its tasks after the update: \(outcome.message)", on: node)
      }
      return Report()
    }
  }
}
