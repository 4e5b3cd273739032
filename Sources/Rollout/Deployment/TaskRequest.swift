public import Diagnostics
internal import FleetModel
public import Host
internal import NodeConnections
internal import RolloutPlanning

/// What an operator asks one node to run.
public enum TaskRequest: Sendable {
  /// `TASK` or `SERVICE.TASK`, and its arguments.
  case task(String, arguments: [String])
  /// A shell command, as root.
  case command(String)

  /// A command has no time limit to speak of: its operator ends it.
  private static let commandSeconds = 365 * 86_400

  /// Runs it with this program's standard input; no result if it did not reach its end.
  ///
  /// - Parameter showsOutput: Whether its output is passed on as it arrives, instead of being part of the result.
  public func run(on node: DeploymentNode, of deployment: FleetDeployment, showsOutput: Bool)
    async throws(CommandFailure)
    -> Checked<HostProgram.Result>
  {
    let task = try task(of: node)
    let result: HostProgram.Result
    do throws(ConnectionFailure) {
      let identity = node.identityFindings(try await deployment.shell.ask(node.host))
      guard !identity.hasErrors else { return Checked(nil, identity) }
      let shell = deployment.shell.attended(showsOutput ? .shown : .collected)
      if let task {
        result = try await task.run(words, on: node.host, shell)
      } else {
        // ssh keeps 255 for its own failures.
        result = try await shell.run(
          "sh -c \"$1\"\nexit $(($? == 255 ? 1 : $?))\n", words, on: node.host, seconds: Self.commandSeconds)
      }
    } catch {
      if case .local(let cause) = error { throw .environment(cause) }
      return Checked(nil, node.finding(error, deployment.next))
    }
    guard result.status != 0 else { return Checked(result) }
    let name = task.map { "task \($0.name)" } ?? "the command"
    return Checked(
      result, node.finding(RolloutRules.task, "failed in \(name): exit status \(result.status)", help: nil))
  }

  private var words: [String] {
    switch self {
    case .task(_, let arguments): arguments
    case .command(let script): [script]
    }
  }

  private func task(of node: DeploymentNode) throws(CommandFailure) -> NodeTask? {
    guard case .task(let word, _) = self else { return nil }
    let found = node.tasks.filter { $0.name == word || $0.declared.name.description == word }
    if found.count == 1 { return found[0] }
    let names = (found.isEmpty ? node.tasks : found).map(\.name)
    throw CommandFailure(
      status: .findings,
      message: "\(node.name) has \(found.isEmpty ? "no task" : "several tasks") named \(word)",
      help: names.isEmpty
        ? "declare it under tasks in a service" : "use one of: " + names.joined(separator: ", "))
  }
}
