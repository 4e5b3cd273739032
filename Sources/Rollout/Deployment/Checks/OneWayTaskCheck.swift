internal import Bundles
internal import Diagnostics
internal import Digests
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// Warns about releases that drop or predate a one-way task, and so may run old code with migrated data.
struct OneWayTaskCheck {
  let plan: DeploymentPlan
  /// All nodes of the fleet, including those that the plan leaves alone.
  let fleetNodes: [FleetNode]

  /// One warning for each task. It is about the release, so the first node stands for all.
  var report: Report {
    var report = Report()
    var reportedTasks: Set<String> = []
    for step in plan.orderedSteps where step.changesRelease {
      let stamps = step.newTaskStamps
      // The installer also knows releases that came without a record, whereas the history also covers NixOS.
      // Only a NixOS node itself knows whether a package of a task differs.
      let isDowngrade = stamps.sequence < step.currentRelease?.sequence ?? 0
      let tasks =
        (step.bundlePreview?.plan?.bypassedTasks ?? [])
        + stamps.oneWayTasks(bypassedAfter: step.answer?.history.taskStamps ?? [])
        + (isDowngrade ? step.systemPreview?.oneWayTasks ?? [] : [])
      for task in tasks where !hasMoved(task, from: step.node) && reportedTasks.insert(task).inserted {
        report.merge(
          step.node.finding(
            HistoryRules.bypassedTask,
            message: "gets a release that " + stamps.describeBypass(of: terminalSafe(task)),
            help: "make sure that the release's programs work with today's data"))
      }
    }
    return report
  }

  /// Returns whether a task has left a node together with its service, and is still one-way on another node.
  private func hasMoved(_ task: String, from node: FleetNode) -> Bool {
    let runsService = node.profile.services.contains { task.hasPrefix("\($0.name.value).") }
    return !runsService && fleetNodes.flatMap(\.tasks).contains { $0.name == task && $0.declaration.isOneWay }
  }
}

extension DeploymentStep {
  /// The before-rollout tasks of the release that the node's profile describes.
  var newTaskStamps: TaskStamps {
    var digests: [String: String] = [:]
    var oneWayTasks: [String] = []
    for service in node.services {
      for task in service.tasks where task.declaration.trigger == .beforeRollout {
        digests[task.name] = service.profile.inputDigest(of: task.declaration).description
        if task.declaration.isOneWay { oneWayTasks.append(task.name) }
      }
    }
    return TaskStamps(sequence: targetRelease?.sequence ?? 0, digests: digests, oneWayTasks: oneWayTasks)
  }
}
