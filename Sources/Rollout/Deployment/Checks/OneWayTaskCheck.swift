internal import Bundles
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// Refuses the steps that would start a program from before a one-way task that has run.
struct OneWayTaskCheck {
  let plan: DeploymentPlan
  let suggestions: CommandSuggestions

  /// One error for each task. It is about the release, so the first node stands for all.
  var report: Report {
    guard !plan.options.skippedRules.contains(NodeRule.oneWay.rawValue) else { return Report() }
    // The installer reports the tasks that it finds by itself.
    var reportedTasks = Set(
      plan.orderedSteps.filter { $0.bundlePreview?.refusals.contains { $0.rule == .oneWay } == true }
        .flatMap { $0.bundlePreview?.plan?.bypassedTasks ?? [] })
    var report = Report()
    for step in plan.orderedSteps {
      let messages =
        step.bypassedOneWayTasks().map { ($0, "gets a release that " + TaskStamps.describeBypass(of: $0)) }
        + holds(inTheWayOf: step).map { ($0.task, "refuses the change: " + $0.explanation) }
      for (task, message) in messages where reportedTasks.insert(task).inserted {
        report.merge(
          step.node.finding(
            HistoryRules.bypassedTask, message: terminalSafe(message),
            help: suggestions.adviceOnBypassedTask))
      }
      report.merge(checkHoldsOutlastReboot(in: step))
    }
    return report
  }

  /// Reports a node that would start its present program after a failed release and a reboot.
  private func checkHoldsOutlastReboot(in step: DeploymentStep) -> Report {
    guard step.systemPreview?.losesHolds == true, let hold = step.neededOneWayHolds.first else {
      return Report()
    }
    return step.node.finding(
      HistoryRules.bypassedTask,
      message:
        "has /etc in memory, and its running system would forget the one-way task \(hold.task) at a reboot",
      help: "first deploy a release with the program that runs now; that system will remember the task")
  }

  /// Returns the holds on units that a step would start with the node's present program, or with an earlier one.
  private func holds(inTheWayOf step: DeploymentStep) -> [OneWayHold] {
    let holds = step.answer?.activeOneWayHolds ?? []
    switch step.action {
    case .install: return holds.filter { $0.release == step.targetDigest }
    case .rollback: return holds
    case .restart(let units): return holds.filter { units.contains($0.unit) }
    case .secrets, .reboot, .upgrade, .tasks: return []
    }
  }
}
