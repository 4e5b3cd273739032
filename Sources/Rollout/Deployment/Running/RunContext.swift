internal import Diagnostics
internal import FleetModel
internal import Host
internal import NodeConnections
internal import RolloutPlanning

/// What all steps that change nodes share.
struct RunContext: Sendable {
  @Indirect private(set) var shell: NodeShell
  @Indirect private(set) var next: NextCommands
  let name: RunName
  @Indirect private(set) var choices: DeploymentChoices
  let talk: RolloutTalk
  /// Names the run in the nodes' history.
  var recordedRun: String?
  /// The node that gets the release while no other one can have it.
  var opener: Name?
  let upgrades: UpgradeLog = UpgradeLog()

  func tell(_ node: DeploymentNode, _ text: String) { talk.tell("\(node.name): \(text)") }

  /// Findings, unless the step was done: one for each rule that the node names.
  func refusal(_ outcome: NodeShell.Outcome, _ node: DeploymentNode, _ message: String) -> Report {
    guard !outcome.isDone else { return Report() }
    guard outcome.isBusy || outcome.refusals.isEmpty else {
      return outcome.refusals.prefix(5).reduce(into: Report()) { report, refusal in
        report.merge(
          node.finding(RolloutRules.refused, "\(message): \(refusal.text)", help: refusal.help(next)))
      }
    }
    return node.finding(
      outcome.isBusy ? RolloutRules.held : RolloutRules.refused, "\(message): \(outcome.message)",
      help: "\(outcome.isBusy ? "wait for the other run" : "fix the cause"), then run `\(next.again)`")
  }

  func run(_ planned: PlannedTask, release: String?, suspicion: String = "") async -> Report {
    guard let restore = planned.restore else {
      return await run(planned.task, .init(release: release), on: planned.node, suspicion: suspicion)
    }
    return await planned.node.attempt(next) { () async throws(ConnectionFailure) in
      try await restore.run(planned.task, release: release, on: planned.node, self)
    }
  }

  /// Runs a task, and passes on what it prints. `suspicion` ends the help if it fails.
  func run(
    _ task: NodeTask, _ occasion: NodeTask.Occasion = .init(), arguments: [String] = [],
    on node: DeploymentNode, suspicion: String = ""
  ) async -> Report {
    tell(node, "runs task \(task.name)")
    return await node.attempt(next) { () async throws(ConnectionFailure) in
      let result = try await talk.waiting(node.name, for: "task \(task.name)") {
        () throws(ConnectionFailure) in
        try await task.run(arguments, occasion, on: node.host, shell)
      }
      let shown = result.status == 0 ? result.output : result.output + [10] + result.errors
      quote(shown, of: node)
      guard result.status != 0 else { return Report() }
      return node.finding(
        RolloutRules.task, "failed in task \(task.name): \(NodeShell.Outcome(result).message)",
        help: "fix the cause, then run `\(next.again)`" + suspicion)
    }
  }

  /// Passes on the end of what a program of a node has printed.
  func quote(_ output: [UInt8], of node: DeploymentNode) {
    for line in output.split(separator: 10).suffix(20) {
      tell(node, "| " + String(decoding: line, as: UTF8.self))
    }
  }

  /// Shows the end of what a unit has logged, and says if that points to its sandbox.
  func show(_ journal: [String], of unit: String, in sandbox: ServiceSandbox?, on node: DeploymentNode)
    -> SandboxSuspect?
  {
    tell(node, journal.isEmpty ? "\(unit) has logged nothing" : "journal of \(unit):")
    let found: SandboxSuspect? = sandbox.flatMap { SandboxSuspect($0, journal: journal) }
    let shown: ArraySlice<String> = journal.suffix(20)
    if let line = found?.line, !shown.contains(line) {
      for line in [line, "…"] { tell(node, "| \(line)") }
    }
    for line in shown { tell(node, "| \(line)") }
    return found
  }

  /// Does something for all nodes at the same time.
  func each(
    _ nodes: [DeploymentNode], width: Int = 64,
    _ body: @escaping @Sendable (DeploymentNode) async throws(ConnectionFailure) -> Report
  ) async -> Report {
    Report(
      await FleetSurvey.each(nodes, width: width) { node in
        await node.attempt(next) { () async throws(ConnectionFailure) in try await body(node) }
      })
  }
}
