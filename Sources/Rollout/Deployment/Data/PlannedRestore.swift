internal import BundleEmission
internal import Bundles
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// The data that a `restore` task brings back from a backup during a rollout.
struct PlannedRestore: Sendable {
  let scope: RestoreScope
  /// The names of the data that the node lacks, or of all data in the scope if that is unknown.
  let missingData: [String]
  /// The step whose programs will use the data.
  private let step: DeploymentStep

  /// Returns the restore tasks for the data that a step's node lacks.
  ///
  /// A task that only fills directories runs before the switch, so that a failure leaves no unit behind. On NixOS, only
  /// the switch creates the accounts that get the files, and a failure returns to the previous system.
  static func tasks(of step: DeploymentStep) -> [PlannedTask] {
    let node = step.node
    var plannedTasks: [PlannedTask] = []
    var awaitedUnits: Set<String> = []
    for scope in node.profile.restoreScopes {
      let missingData = scope.data.map(\.name).filter { step.lackingData?.contains($0) ?? true }
      let serviceTasks = node.services.filter { $0.name == scope.service }.flatMap(\.tasks)
      guard !missingData.isEmpty, let task = serviceTasks.first(where: { $0.declaration.trigger == .restore })
      else { continue }
      awaitedUnits.formUnion(node.services.filter { scope.running.contains($0.name) }.flatMap(\.units))
      plannedTasks.append(
        PlannedTask(
          task: task, node: node,
          timing: awaitedUnits.isEmpty && !node.system.isWholeSystem
            ? .before([node.name]) : .duringSwitch(afterUnits: awaitedUnits.sorted()),
          restore: PlannedRestore(scope: scope, missingData: missingData, step: step)))
    }
    return plannedTasks
  }

  /// Reports an error if the task could overwrite a database that already has its data.
  ///
  /// A directory can be protected from the task's script, but a running database cannot.
  func overwriteFindings(for task: NodeTask, on node: FleetNode, suggestions: CommandSuggestions) -> Report {
    let unitsWithData = scope.data.compactMap(\.unit).filter { !missingData.contains($0) }
    guard !unitsWithData.isEmpty else { return Report() }
    return node.finding(
      DataRules.notRestored,
      message:
        "lacks only \(missingData.abridged()), and task \(task.name) could overwrite the data of \(unitsWithData.abridged())",
      help: "copy that data to the node yourself, or run `\(suggestions.retry(with: .startEmpty))`")
  }

  /// Runs the restore task for the data that the node confirms is still missing, and marks it as restored.
  func run(_ task: NodeTask, release: String?, on node: FleetNode, context: ExecutionContext)
    async throws(ConnectionFailure) -> Report
  {
    let (pendingData, beginOutcome) = try await node.driver.beginRestore(
      of: missingData, on: node, context: context)
    for warning in beginOutcome.warnings { context.log(warning, on: node) }
    guard beginOutcome.isDone, !pendingData.isEmpty else {
      return context.findings(for: beginOutcome, on: node, message: "cannot begin the restore")
    }
    let confirmedRestore = PlannedRestore(scope: scope, missingData: pendingData, step: step)
    let overwriteReport = confirmedRestore.overwriteFindings(
      for: task, on: node, suggestions: context.suggestions)
    guard !overwriteReport.hasErrors else { return overwriteReport }

    let restoredDirectories = scope.directories.filter(pendingData.contains)
    let readOnlyDirectories = node.profile.dataScopes { _ in true }.flatMap(\.directories).filter {
      directory in
      !restoredDirectories.contains { ($0 + "/").hasPrefix(directory + "/") }
    }
    let taskReport = await context.runTask(
      task, invocation: .init(release: release, readOnlyDirectories: readOnlyDirectories),
      arguments: restoredDirectories, on: node)
    guard !taskReport.hasErrors else { return taskReport }

    let finishOutcome = try await node.driver.finishRestore(of: pendingData, on: node, context: context)
    guard finishOutcome.isDone else {
      return context.findings(for: finishOutcome, on: node, message: "cannot finish the restore")
    }
    context.log("has restored \(pendingData.abridged())", on: node)
    return try await checkOneWayTasks(context: context)
  }

  /// Reports an error if the restored data is too new for the step's programs. Only the backup itself can tell that.
  private func checkOneWayTasks(context: ExecutionContext) async throws(ConnectionFailure) -> Report {
    guard !context.options.skippedRules.contains(NodeRule.oneWay.rawValue) else { return Report() }
    let history = try await context.shell.ask(step.node.host).restoredHistory
    guard let task = step.bypassedOneWayTasks(afterRestoring: history).first else { return Report() }
    return step.node.finding(
      HistoryRules.bypassedTask,
      message: "has its data back, but its release " + terminalSafe(TaskStamps.describeBypass(of: task)),
      help: context.suggestions.adviceOnBypassedTask)
  }
}
