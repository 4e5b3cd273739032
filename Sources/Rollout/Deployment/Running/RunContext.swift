internal import Diagnostics
internal import FleetModel
internal import Host
internal import NodeConnections
internal import RolloutPlanning

/// What all steps that change nodes share.
struct RunContext: Sendable {
  let shell: NodeShell
  let next: NextCommands
  let name: RunName
  let choices: DeploymentChoices
  /// Takes a line for the operator.
  let listener: @Sendable (String) -> Void

  func tell(_ node: DeploymentNode, _ text: String) {
    // Journals and tasks may print anything, also what a terminal would obey.
    let scalars = text.unicodeScalars.map { $0.properties.generalCategory == .control ? " " : $0 }
    listener("\(node.name): \(String(String.UnicodeScalarView(scalars)))")
  }

  /// A finding, unless the step was done.
  func refusal(_ outcome: NodeShell.Outcome, _ node: DeploymentNode, _ message: String) -> Report {
    guard !outcome.isDone else { return Report() }
    return node.finding(
      outcome.isBusy ? RolloutRules.held : RolloutRules.refused, "\(message): \(outcome.message)",
      help: "\(outcome.isBusy ? "wait for the other run" : "fix the cause"), then run `\(next.again)`")
  }

  /// Runs a task, and passes on what it prints.
  func run(_ task: NodeTask, member: Name? = nil, on node: DeploymentNode) async -> Report {
    tell(node, "runs task \(task.name)")
    return await node.attempt(next) { () async throws(ConnectionFailure) in
      let result = try await task.run(member: member, on: node.host, shell)
      let shown = result.status == 0 ? result.output : result.output + [10] + result.errors
      for line in shown.split(separator: 10).suffix(20) {
        tell(node, "| " + String(decoding: line, as: UTF8.self))
      }
      guard result.status != 0 else { return Report() }
      return node.finding(
        RolloutRules.task, "failed in task \(task.name): \(NodeShell.Outcome(result).message)",
        help: "fix the cause, then run `\(next.again)`")
    }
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

/// A moment on the monotonic clock: the operator's date may be wrong.
struct Deadline {
  private let end: Int

  init(seconds: Int) { end = HostClock.milliseconds + seconds * 1000 }

  /// What is left.
  var seconds: Int { max(0, (end - HostClock.milliseconds) / 1000) }

  /// Asks until there is an answer; `nil` if time is up first.
  func poll<Value>(_ body: () async -> Value?) async -> Value? {
    while true {
      if let value = await body() { return value }
      guard seconds > 0 else { return nil }
      try? await Task.sleep(for: .seconds(1))
    }
  }
}
