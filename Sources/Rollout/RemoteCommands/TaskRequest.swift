internal import FleetAccess
public import Diagnostics
internal import FleetModel
public import Host
internal import NodeConnections
internal import NodeUnits
internal import Profiles
internal import RolloutPlanning

/// What an operator asks nodes to run.
public enum TaskRequest: Sendable {
  /// `TASK` or `SERVICE.TASK`, and its arguments.
  case task(String, arguments: [String])
  /// A shell command, as root.
  case command(String)

  /// Where its output goes.
  public enum Output: Sendable {
    /// To this program's streams as it arrives, byte for byte.
    case unchanged
    /// The same in lines, each behind its node's name.
    case labelled
    /// Into the results.
    case collected
  }

  /// Runs it on all nodes at once, each with this program's standard input. Of a fleet, only nodes with the task run it.
  ///
  /// - Returns: For each node, a result if it reached its end.
  public func run(on chosen: [SelectedNode], output: Output) async throws
    -> [(label: String, ran: Checked<HostProgram.Result>)]
  {
    let having = chosen.filter { $0.isSelectedByName || isOffered(by: $0.node) }
    let nodes = having.isEmpty ? chosen : having
    let tasks = try nodes.map { chosen in try task(of: chosen.node) }
    // Reading a terminal would stop a job in the background.
    let hasInput = !HostTerminal.isTerminal(0)
    HostMachine.allowManyFiles()
    let copies = hasInput && nodes.count > 1 ? try HostInputCopy.make(nodes.count) : []
    let labelled = LabelledOutput(labels: nodes.map(\.label))
    let results = await nodes.mapAllAtOnce {
      index, chosen -> Result<Checked<HostProgram.Result>, HostError> in
      var attendance = NodeShell.Attendance()
      if hasInput { attendance.input = copies.isEmpty ? .standardInput : .copy(copies[index]) }
      attendance.isOver = { labelled.writeError != nil }
      switch output {
      case .unchanged:
        attendance.reader = { piece, stream throws(HostError) in try HostStream.write(piece, to: stream) }
      case .labelled:
        attendance.reader = { piece, stream throws(HostError) in
          try labelled.write(piece, to: stream, fromNode: index)
        }
      case .collected: break
      }
      defer { if !copies.isEmpty { copies[index].close() } }
      do throws(HostError) {
        let ran = try await run(tasks[index], on: chosen, attendance)
        try labelled.flush(node: index)
        return .success(ran)
      } catch {
        return .failure(error)
      }
    }
    // It has stopped all nodes, perhaps before the one that met it could say so.
    if let failure = labelled.writeError { throw failure }
    return try zip(nodes, results).map { chosen, result in
      (chosen.label, try result.get())
    }
  }

  private func run(_ task: NodeTask?, on chosen: SelectedNode, _ attendance: NodeShell.Attendance)
    async throws(HostError) -> Checked<HostProgram.Result>
  {
    let node = chosen.node
    let result: HostProgram.Result
    do throws(ConnectionFailure) {
      let answer: NodeAnswer = try await chosen.shell.ask(node.host, .identity)
      let identity = node.identityFindings(for: answer)
      guard !identity.hasErrors else { return Checked(nil, identity) }
      let shell = try await chosen.makeRedactingShell().attended(attendance)
      if let task {
        result = try await task.run(arguments: words, relaying: .errors, on: node.host, shell: shell)
        // With arguments, it may have done something else than its timer would.
        if words.isEmpty, answer.status?.release != nil,
          let stamp = node.stampingScript(of: task, hasFailed: result.status != 0)
        {
          _ = try? await chosen.shell.run(stamp, on: node.host)
        }
      } else {
        // ssh keeps 255 for its own failures.
        result = try await shell.run(
          "sh -c \"$1\"\nexit $(($? == 255 ? 1 : $?))\n", words, relaying: .errors, on: node.host,
          seconds: NodeShell.attendedSeconds)
      }
    } catch {
      if case .local(let cause) = error { throw cause }
      return Checked(nil, node.finding(for: error, suggestions: chosen.suggestions))
    }
    guard result.status != 0 else { return Checked(result) }
    let name = task.map { "task \($0.name)" } ?? "the command"
    return Checked(
      result,
      node.finding(RolloutRules.task, message: "failed in \(name): exit status \(result.status)", help: nil))
  }

  private var words: [String] {
    switch self {
    case .task(_, let arguments): arguments
    case .command(let script): [script]
    }
  }

  private func isOffered(by node: FleetNode) -> Bool {
    guard case .task(let word, _) = self else { return true }
    return !node.tasks(named: word).isEmpty
  }

  private func task(of node: FleetNode) throws -> NodeTask? {
    guard case .task(let word, _) = self else { return nil }
    let found = node.tasks(named: word)
    if found.count == 1, found[0].declaration.trigger == .restore {
      throw CommandFailure(
        status: .findings, message: "task \(found[0].name) is a restore, and would overwrite the data in use",
        help:
          "run `\(imagegen: .deploy, node.identity, "--restore")`, which restores only what the node lacks")
    }
    if found.count == 1 { return found[0] }
    if found.isEmpty, !node.doubts.services.isEmpty {
      throw CommandFailure(
        status: .findings,
        message:
          "\(node.name) has no task \(word) outside of \(node.doubts.services.sorted().abridged), whose profile has errors",
        help: "run `imagegen check \(node.identity)`, or use -c for a shell command")
    }
    let names = (found.isEmpty ? node.tasks : found).map(\.name)
    throw CommandFailure(
      status: .findings,
      message: "\(node.name) has \(found.isEmpty ? "no task" : "several tasks") named \(word)",
      help: names.isEmpty
        ? "declare it under tasks in a service, or use -c for a shell command"
        : "use one of: " + names.joined(separator: ", "))
  }
}

extension FleetNode {
  /// The script that notes how a run has ended; `nil` for a task without a schedule.
  fileprivate func stampingScript(of task: NodeTask, hasFailed: Bool) -> String? {
    guard task.declaration.schedule != nil else { return nil }
    let service: Service? = services.first { $0.tasks.contains { $0.name == task.name } }
    return service?.profile.stampingScript(of: task.declaration, on: profile, hasFailed: hasFailed)
  }

  fileprivate func tasks(named word: String) -> [NodeTask] {
    tasks.filter { $0.name == word || $0.declaration.name.description == word }
  }
}
