internal import FleetAccess
internal import BundleEmission
internal import Bundles
internal import Diagnostics
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// What a `restore` task is to bring back in a rollout.
struct PlannedRestore: Sendable {
  let scope: RestoreScope
  /// Names of the data that the node lacks; all, if the node could not tell.
  let missingData: [String]

  /// Directories alone are filled before the switch, so that a restore which fails leaves no unit behind.
  static func tasks(of step: DeploymentStep) -> [PlannedTask] {
    var units: Set<String> = []
    return step.node.profile.restoreScopes.compactMap { scope -> PlannedTask? in
      let lacking: [String] = scope.data.map(\.name).filter { step.effect?.lackingData.contains($0) ?? true }
      let tasks: [NodeTask] = step.node.services.filter { $0.name == scope.service }.flatMap(\.tasks)
      guard !lacking.isEmpty, let task = tasks.first(where: { $0.declaration.trigger == .restore }) else {
        return nil
      }
      units.formUnion(step.node.services.filter { scope.running.contains($0.name) }.flatMap(\.units))
      return PlannedTask(
        task: task, node: step.node,
        timing: units.isEmpty ? .before([step.node.name]) : .duringSwitch(afterUnits: units.sorted()),
        restore: PlannedRestore(scope: scope, missingData: lacking))
    }
  }

  /// A directory can be kept from the script, and a running database cannot.
  func overwriteFindings(for task: NodeTask, on node: FleetNode, suggestions: CommandSuggestions) -> Report {
    let serving: [String] = scope.data.compactMap(\.unit).filter { !missingData.contains($0) }
    guard !serving.isEmpty else { return Report() }
    return node.finding(
      DataRules.notRestored,
      message:
        "lacks only \(missingData.abridged()), and task \(task.name) could overwrite the data of \(serving.abridged())",
      help: "copy that data to the node yourself, or run `\(suggestions.retry(with: .startEmpty))`")
  }

  /// The node has the last word on what is restored.
  func run(_ task: NodeTask, release: String?, on node: FleetNode, context: ExecutionContext)
    async throws(ConnectionFailure) -> Report
  {
    let (waiting, begun) = try await context.shell.beginRestore(
      of: missingData, run: context.runName.text, on: node.host)
    for warning in begun.warnings { context.log(warning, on: node) }
    guard begun.isDone, !waiting.isEmpty else {
      return context.findings(for: begun, on: node, message: "cannot begin the restore")
    }
    var report: Report = PlannedRestore(scope: scope, missingData: waiting).overwriteFindings(
      for: task, on: node, suggestions: context.suggestions)
    guard !report.hasErrors else { return report }
    let directories: [String] = scope.directories.filter(waiting.contains)
    let served: [String] = node.profile.restoreScopes.flatMap(\.directories).filter { other in
      !directories.contains { ($0 + "/").hasPrefix(other + "/") }
    }
    report = await context.runTask(
      task, invocation: .init(release: release, readOnlyDirectories: served), arguments: directories, on: node
    )
    guard !report.hasErrors else { return report }
    let finished: NodeShell.Outcome = try await context.shell.finishRestore(
      of: waiting, run: context.runName.text, on: node.host)
    if finished.isDone { context.log("has restored \(waiting.abridged())", on: node) }
    return context.findings(for: finished, on: node, message: "cannot finish the restore")
  }
}
