public import Diagnostics
internal import FleetAccess
internal import FleetModel
public import Host
internal import NodeConnections
internal import NodeUnits
internal import Profiles
internal import RolloutPlanning

/// A task or shell command that the operator asks nodes to run.
public enum TaskRequest: Sendable {
  /// A declared task, named `TASK` or `SERVICE.TASK`, and its arguments.
  case task(String, arguments: [String])
  /// A shell command that runs as root.
  case command(String)

  /// The way in which the output of the nodes is handled.
  public enum Output: Sendable {
    /// The output goes to this program's streams as it arrives, byte for byte.
    case unchanged
    /// The output goes to this program's streams in lines, each prefixed with its node's name.
    case labelled
    /// The output is returned in the results.
    case collected
  }

  /// Runs the task or shell command on all nodes at once, and gives each of them this program's standard input.
  ///
  /// Nodes that were selected through their fleet are skipped if they lack the task.
  ///
  /// - Returns: Each node's findings, and its result if the task or command ran to its end.
  public func run(on selection: [SelectedNode], output: Output) async throws
    -> [(label: String, ran: Checked<HostProgram.Result>)]
  {
    let eligibleNodes = selection.filter { $0.isSelectedByName || isAvailable(on: $0.node) }
    let nodes = eligibleNodes.isEmpty ? selection : eligibleNodes
    let tasks = try nodes.map { try resolveTask(on: $0.node) }
    // Reading a terminal would stop a job in the background.
    let hasInput = !HostTerminal.isTerminal(0)
    HostMachine.allowManyFiles()
    let inputCopies = hasInput && nodes.count > 1 ? try HostInputCopy.make(nodes.count) : []
    let labelledOutput = LabelledOutput(labels: nodes.map(\.label))
    let results = await nodes.mapAllAtOnce {
      index, target -> Result<Checked<HostProgram.Result>, HostError> in
      var attendance = NodeShell.Attendance()
      if hasInput { attendance.input = inputCopies.isEmpty ? .standardInput : .copy(inputCopies[index]) }
      attendance.isOver = { labelledOutput.writeError != nil }
      switch output {
      case .unchanged:
        attendance.reader = { chunk, stream throws(HostError) in try HostStream.write(chunk, to: stream) }
      case .labelled:
        attendance.reader = { chunk, stream throws(HostError) in
          try labelledOutput.write(chunk, to: stream, fromNode: index)
        }
      case .collected: break
      }
      defer { if !inputCopies.isEmpty { inputCopies[index].close() } }
      do throws(HostError) {
        let result = try await execute(task: tasks[index], on: target, attendance: attendance)
        try labelledOutput.flush(node: index)
        return .success(result)
      } catch {
        return .failure(error)
      }
    }
    // A write error stops all nodes, perhaps before the node that hit it could return it.
    if let error = labelledOutput.writeError { throw error }
    return try zip(nodes, results).map { target, result in
      (target.label, try result.get())
    }
  }

  /// Verifies one node's identity, then runs `task` on it, or the shell command if `task` is `nil`.
  ///
  /// Remote failures become findings; only local errors are thrown.
  private func execute(task: NodeTask?, on target: SelectedNode, attendance: NodeShell.Attendance)
    async throws(HostError) -> Checked<HostProgram.Result>
  {
    let node = target.node
    let result: HostProgram.Result
    do throws(ConnectionFailure) {
      let answer = try await target.shell.ask(node.host, .identity)
      let identityFindings = node.identityFindings(for: answer)
      guard !identityFindings.hasErrors else { return Checked(nil, identityFindings) }
      let shell = try await target.makeRedactingShell().attended(attendance)
      if let task {
        result = try await task.run(
          arguments: scriptArguments, relaying: .errors, on: node.host, shell: shell)
        // A run with arguments may differ from a scheduled run, so it is not recorded as one.
        if scriptArguments.isEmpty, answer.status?.release != nil,
          let script = node.resultRecordingScript(for: task, hasFailed: result.status != 0)
        {
          _ = try? await target.shell.run(script, on: node.host)
        }
      } else {
        // ssh reserves the exit status 255 for its own failures.
        result = try await shell.run(
          "sh -c \"$1\"\nexit $(($? == 255 ? 1 : $?))\n", scriptArguments, relaying: .errors, on: node.host,
          seconds: NodeShell.attendedSeconds)
      }
    } catch {
      if case .local(let cause) = error { throw cause }
      return Checked(nil, node.finding(for: error, suggestions: target.suggestions))
    }
    guard result.status != 0 else { return Checked(result) }
    let name = task.map { "task \($0.name)" } ?? "the command"
    return Checked(
      result,
      node.finding(RolloutRules.task, message: "failed in \(name): exit status \(result.status)", help: nil))
  }

  /// The arguments of the remote script: the task's arguments, or the text of the shell command.
  private var scriptArguments: [String] {
    switch self {
    case .task(_, let arguments): arguments
    case .command(let script): [script]
    }
  }

  /// Returns whether the node has the requested task. A shell command is available on every node.
  private func isAvailable(on node: FleetNode) -> Bool {
    guard case .task(let taskName, _) = self else { return true }
    return !node.tasks(named: taskName).isEmpty
  }

  /// Returns the node's task with the requested name, or `nil` if the request is a shell command.
  ///
  /// Throws if the name is unknown or ambiguous, or if the task is a restore.
  private func resolveTask(on node: FleetNode) throws -> NodeTask? {
    guard case .task(let taskName, _) = self else { return nil }
    let matches = node.tasks(named: taskName)
    if matches.count == 1, matches[0].declaration.trigger == .restore {
      throw CommandFailure(
        status: .findings,
        message: "task \(matches[0].name) is a restore, and would overwrite the data in use",
        help:
          "run `\(imagegen: .deploy, node.identity, "--restore")`, which restores only what the node lacks")
    }
    if matches.count == 1 { return matches[0] }
    if matches.isEmpty, !node.doubts.services.isEmpty {
      throw CommandFailure(
        status: .findings,
        message:
          "\(node.name) has no task \(taskName) outside of \(node.doubts.services.sorted().abridged), whose profile has errors",
        help: "run `imagegen check \(node.identity)`, or use -c for a shell command")
    }
    let names = (matches.isEmpty ? node.tasks : matches).map(\.name)
    throw CommandFailure(
      status: .findings,
      message: "\(node.name) has \(matches.isEmpty ? "no task" : "several tasks") named \(taskName)",
      help: names.isEmpty
        ? "declare it under tasks in a service, or use -c for a shell command"
        : "use one of: " + names.joined(separator: ", "))
  }
}

extension FleetNode {
  /// Returns the script that records a run's result on the node, or `nil` for a task without a schedule.
  fileprivate func resultRecordingScript(for task: NodeTask, hasFailed: Bool) -> String? {
    guard task.declaration.schedule != nil else { return nil }
    let service = services.first { $0.tasks.contains { $0.name == task.name } }
    return service?.profile.stampingScript(of: task.declaration, on: profile, hasFailed: hasFailed)
  }

  /// Returns the tasks that match a name of the form `TASK` or `SERVICE.TASK`.
  fileprivate func tasks(named taskName: String) -> [NodeTask] {
    tasks.filter { $0.name == taskName || $0.declaration.name.description == taskName }
  }
}
