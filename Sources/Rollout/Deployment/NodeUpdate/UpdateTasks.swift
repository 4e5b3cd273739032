internal import Bundles
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections

/// Runs the tasks before and after the step of one node.
///
/// After-update tasks undo the work of before-update tasks, such as draining the node. They therefore run
/// however the step ends, and stay marked as pending on the node until they have succeeded.
struct UpdateTasks: Sendable {
  let step: DeploymentStep
  let plan: DeploymentPlan
  let context: ExecutionContext

  private var node: FleetNode { step.node }

  /// Records on the node that its after-update tasks are due, then runs the before-update tasks until one fails.
  func runBeforeUpdate() async -> Report {
    var report = node.tasksAfterUpdate.isEmpty ? Report() : await markAfterUpdateTasks(asPending: true)
    for task in plan.tasks(before: step) where !report.hasErrors {
      report.merge(await context.runTask(task, on: node))
    }
    return report
  }

  /// Runs the after-update tasks of the services that the node has, and marks them as done if all succeed.
  ///
  /// - Parameter hasFailed: Whether the wave has failed. The node may then be unreachable, or run a release
  ///   without some of the profile's services.
  func runAfterUpdate(hasFailed: Bool) async -> Report {
    guard !node.tasksAfterUpdate.isEmpty else { return Report() }
    var services = node.services
    if hasFailed || !step.sendsSecrets {
      let answer: NodeAnswer
      do throws(ConnectionFailure) {
        answer = try await context.shell.ask(node.host, node.shortQuery)
      } catch {
        context.log("cannot run its tasks after the update; the next `deploy` runs them", on: node)
        return hasFailed ? Report() : node.finding(for: error, suggestions: context.suggestions)
      }
      guard let status = answer.status, status.release != nil else { return Report() }
      let installedUnits = status.services.map(\.unit) + status.idle
      if !installedUnits.isEmpty {
        services.removeAll { service in
          !service.units.isEmpty && !service.units.contains(where: installedUnits.contains)
        }
      }
    }
    for task in services.flatMap(\.tasks) where task.declaration.trigger == .afterUpdate {
      let report = await context.runTask(task, on: node)
      guard !report.hasErrors else { return report }
    }
    return await markAfterUpdateTasks(asPending: false)
  }

  /// Records on the node whether its after-update tasks have yet to run. Only a failed connection is an error.
  private func markAfterUpdateTasks(asPending isPending: Bool) async -> Report {
    await node.reportingConnectionFailure(suggestions: context.suggestions) {
      () async throws(ConnectionFailure) in
      let outcome = try await context.shell.owe(tasks: isPending, on: node.host)
      // A full disk may be why the node has to change.
      if !outcome.isDone {
        context.log("cannot remember its tasks after the update: \(outcome.message)", on: node)
      }
      return Report()
    }
  }
}
