internal import Bundles
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import Synchronization

/// Follows the one-way tasks of a rollout, so that a failure can name the nodes that still run the old programs.
final class OneWayLog: Sendable {
  private let pendingTasks: Mutex<Set<String>> = .init([])
  private let settledNodes: Mutex<Set<Name>> = .init([])

  /// Notes the tasks that have yet to run. All others have run in an earlier rollout.
  func expect(_ tasks: [PlannedTask]) { pendingTasks.withLock { $0 = Set(tasks.map(\.task.name)) } }

  /// Notes that a task has succeeded.
  func recordRun(of task: NodeTask) { pendingTasks.withLock { _ = $0.remove(task.name) } }

  /// Notes that a node no longer runs the old programs, because it has the new release or keeps them stopped.
  func recordEnd(ofOldProgramsOn node: Name) { settledNodes.withLock { _ = $0.insert(node) } }

  /// Returns a warning for each one-way task that has run while some nodes still run the programs from before it.
  func warnings(for plan: DeploymentPlan, suggestions: CommandSuggestions) -> Report {
    let pending = pendingTasks.withLock { $0 }
    let settled = settledNodes.withLock { $0 }
    var nodesByTask: [String: Set<Name>] = [:]
    for step in plan.orderedSteps
    where !settled.contains(step.node.name) && step.answer?.activeOneWayHolds == [] {
      for hold in step.neededOneWayHolds where !pending.contains(hold.task) {
        nodesByTask[hold.task, default: []].insert(step.node.name)
      }
    }
    return nodesByTask.sorted { $0.key < $1.key }.reduce(into: Report()) { report, entry in
      let nodes = entry.value.sorted().map(\.description).joined(separator: ", ")
      report.add(
        Diagnostic(
          HistoryRules.bypassedTask,
          "the one-way task \(entry.key) has run, and the program from before it still runs on \(nodes)",
          at: nil,
          help: "fix the release soon, and run `\(suggestions.retryAfterEdit)`", severity: .warning))
    }
  }
}
