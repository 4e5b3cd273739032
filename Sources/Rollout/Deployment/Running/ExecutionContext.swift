internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import Host
internal import NodeConnections
internal import RolloutPlanning
internal import SandboxAdvice

/// The connections, options and log that all operations of one run share.
struct ExecutionContext: Sendable {
  @Indirect private(set) var shell: NodeShell
  @Indirect private(set) var suggestions: CommandSuggestions
  let runName: RunName
  @Indirect private(set) var options: DeploymentOptions
  let progress: ProgressLog
  /// The run's identifier in the nodes' history, or `nil` if the run is not recorded.
  var historyRunID: String?
  /// The node that is updated first and alone. If it fails, no other node needs a rollback.
  var firstUpdatedNode: Name?
  let upgrades: UpgradeLog = .init()
  let oneWayLog: OneWayLog = .init()

  /// The number of lines of a program or a journal that are logged.
  private static let quotedLineLimit: Int = 20
  private static let maxErrorsPerCommand: Int = 5

  /// Logs a line about a node, after the node's name.
  func log(_ text: String, on node: FleetNode) { progress.log("\(node.name): \(text)") }

  /// Returns the errors of a remote command: one for each rule that the node names, and none if it
  /// succeeded.
  func findings(for outcome: NodeShell.Outcome, on node: FleetNode, message: String) -> Report {
    guard !outcome.isDone else { return Report() }
    guard outcome.isBusy || outcome.refusals.isEmpty else {
      return outcome.refusals.prefix(Self.maxErrorsPerCommand).reduce(into: Report()) { report, error in
        report.merge(
          node.finding(
            RolloutRules.refused, message: "\(message): \(error.text)", help: error.help(using: suggestions)))
      }
    }
    return node.finding(
      outcome.isBusy ? RolloutRules.held : RolloutRules.refused, message: "\(message): \(outcome.message)",
      help: "\(outcome.isBusy ? "wait for the other run" : "fix the cause"), then run `\(suggestions.retry)`")
  }

  /// Runs a task or a restore of the plan on its node.
  ///
  /// - Parameter release: The digest of the staged release that the task should see.
  func runTask(_ planned: PlannedTask, release: String?, extraHelp: String = "") async -> Report {
    guard let restore = planned.restore else {
      return await runTask(
        planned.task, invocation: .init(release: release), on: planned.node, extraHelp: extraHelp)
    }
    return await planned.node.reportingConnectionFailure(suggestions: suggestions) {
      () async throws(ConnectionFailure) in
      try await restore.run(planned.task, release: release, on: planned.node, context: self)
    }
  }

  /// Runs a task on a node, and logs its output. If it fails, `extraHelp` ends the help of the error.
  func runTask(
    _ task: NodeTask, invocation: NodeTask.Invocation = .init(), arguments: [String] = [],
    on node: FleetNode, extraHelp: String = ""
  ) async -> Report {
    log("runs task \(task.name)", on: node)
    return await node.reportingConnectionFailure(suggestions: suggestions) {
      () async throws(ConnectionFailure) in
      let result = try await progress.whileWaiting(on: node.name, for: "task \(task.name)") {
        () throws(ConnectionFailure) in
        try await task.run(arguments: arguments, invocation: invocation, on: node.host, shell: shell)
      }
      let output = result.status == 0 ? result.output : result.output + [.newline] + result.errors
      logOutput(output, of: node)
      guard result.status != 0 else {
        oneWayLog.recordRun(of: task)
        return Report()
      }
      return node.finding(
        RolloutRules.task, message: "failed in task \(task.name): \(NodeShell.Outcome(result).message)",
        help: "fix the cause, then run `\(suggestions.retry)`" + extraHelp)
    }
  }

  /// Logs the last lines that a program on a node has printed.
  func logOutput(_ output: [UInt8], of node: FleetNode) {
    for line in output.split(separator: .newline).suffix(Self.quotedLineLimit) {
      log("| " + String(decoding: line, as: UTF8.self), on: node)
    }
  }

  /// Logs the end of a unit's journal. Returns the sandbox setting that the journal points to, if any.
  func logJournal(_ journal: [String], of unit: String, sandbox: ServiceSandbox?, on node: FleetNode)
    -> SandboxSuspect?
  {
    log(journal.isEmpty ? "\(unit) has logged nothing" : "journal of \(unit):", on: node)
    let suspect = sandbox.flatMap { SandboxSuspect(sandbox: $0, journal: journal) }
    let lastLines = journal.suffix(Self.quotedLineLimit)
    if let line = suspect?.line, !lastLines.contains(line) {
      log("| \(line)", on: node)
      log("| …", on: node)
    }
    for line in lastLines { log("| \(line)", on: node) }
    return suspect
  }

  /// Runs `body` for the nodes concurrently, and merges their findings. A failed connection becomes a
  /// finding.
  func runOnEach(
    _ nodes: [FleetNode], maxConcurrent: Int = 64,
    _ body: @escaping @Sendable (FleetNode) async throws(ConnectionFailure) -> Report
  ) async -> Report {
    Report(
      await nodes.mapConcurrently(maxConcurrent: maxConcurrent) { node in
        await node.reportingConnectionFailure(suggestions: suggestions) {
          () async throws(ConnectionFailure) in try await body(node)
        }
      })
  }

  /// Returns the commands that record this run's progress in a node's history. There are none if it is not recorded.
  func historyCommands(for result: NodeChange.Result) -> [NodeCommand] {
    historyRunID.map { [.record(.reached(result, run: $0))] } ?? []
  }

  /// Logs that a node could not write its history.
  func logHistoryError(_ cause: String, on node: FleetNode) {
    log("cannot add to its history: \(cause)", on: node)
  }
}
