internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import Host
internal import Pipeline
internal import Profiles
internal import RemoteCommands

/// `imagegen run` runs a task of a service, or a command, on running nodes.
struct RunCommand: Command {
  private enum Options {
    static let command: OptionSpec = .init(
      "command", short: "c", .one("SCRIPT"), help: "run this shell command as root instead")
  }

  static let spec: CommandSpec = .init(
    "run", summary: "run a task of a service, or a command, on running nodes",
    discussion: """
      Services declare tasks for what only they can do, such as adding a user. Connects as deploy does, with the \
      pinned host key, and passes standard input and output on; Ctrl-C ends the task. Several nodes run it all at \
      once, without regard for a quorum, and each line has its node's name. Exits with 1 if the task fails on a \
      node, and with 3 if a node does not answer.
      """,
    usage: "NODE TASK [-- ARGUMENT...] | NODE... -c SCRIPT",
    operands: [
      OperandSpec(
        "NODE", .optional,
        help:
          "node name, FLEET/NODE or a fleet's name, or several with commas; needed without --fleet and --all"),
      OperandSpec("TASK", .any, passesOn: .all, help: "task name or SERVICE.TASK, then its arguments"),
    ],
    options: [Options.command, .fleet, .allNodes],
    examples: [
      .init("imagegen run etcd/node01 members", "run the task members"),
      .init("imagegen run etcd -c 'df -h /'", "show the free space of all nodes of a fleet"),
    ])

  static let scope: CommandScope = .fleet
  static let commonOptions: CommonOptions = [.project, .jobs, .talk]

  private let nodes: NodeOperands
  private let request: TaskRequest
  private let hasOneName: Bool
  /// Whether `--command` comes with several operands, of which the second may be meant as a task.
  private let mayNameTaskByMistake: Bool
  private let repeatedArguments: [String]

  init(_ arguments: ParsedArguments, in session: Session) throws {
    let (names, task) = Self.splitOperands(arguments)
    nodes = try NodeOperands(arguments, in: session, names: names)
    // An unset shell variable must not mean all nodes.
    guard !nodes.isImplied else {
      throw CommandFailure.usage(
        "run needs a node, a fleet or --all", help: "run `imagegen list` to see them")
    }
    request = try Self.makeRequest(task: task, script: arguments.value(of: Options.command))
    hasOneName = names.count == 1
    mayNameTaskByMistake = arguments.contains(Options.command) && arguments.operands.count > 1
    let place = names.isEmpty ? nodes.words : [names.joined(separator: ",")]
    var words = arguments.repeatedArguments(for: Options.command) + place + task.prefix(1)
    if task.count > 1 { words += ["--"] + task.dropFirst() }
    repeatedArguments = words
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    let selection = try selectNodes(in: session)
    // The command line decides on the form of the output, not the size of a fleet.
    let isSingle = hasOneName && selection.parts.allSatisfy(\.isByName)
    var results: [(label: String, ran: Checked<HostProgram.Result>)] = []
    let report = try await session.withChosenNodes(of: selection, words: repeatedArguments) { nodes in
      results = try await request.run(
        on: nodes, output: session.format != .text ? .collected : isSingle ? .unchanged : .labelled)
      return results.reduce(into: Report()) { $0.merge($1.ran.report) }
    }
    let all = results.map {
      JSONValue.object([.init("node", .string($0.label))] + makeJSONMembers(for: $0.ran.value))
    }
    try session.show(
      report, sources: selection.registry,
      members: isSingle ? makeJSONMembers(for: results.first?.ran.value) : [.init("nodes", .array(all))])
    return report.rolloutStatus
  }

  /// Splits the operands into the names of nodes, and the task with its arguments.
  private static func splitOperands(_ arguments: ParsedArguments) -> (names: [String], task: [String]) {
    let all = arguments.operands
    let count =
      arguments.contains(Options.command)
      ? all.count : arguments.contains(.allNodes) || arguments.contains(.fleet) ? 0 : 1
    let names = all.prefix(count).flatMap { $0.split(separator: ",", omittingEmptySubsequences: false) }
    return (names.map(String.init), Array(all.dropFirst(count)))
  }

  /// Loads the fleets of the named nodes, and explains the operands of `--command` if a name is unknown.
  private func selectNodes(in session: Session) throws -> FleetSelection {
    do throws(CommandFailure) { return try nodes.select(in: session.profiles, reading: .salvaging) } catch {
      guard mayNameTaskByMistake else { throw error }
      let hint = "with --command, every operand is a node or a fleet"
      throw CommandFailure.usage(error.message, help: error.help.map { "\(hint); \($0)" } ?? hint)
    }
  }

  /// Returns a request to run the script or else the task, or throws if there is neither.
  private static func makeRequest(task: [String], script: String?) throws -> TaskRequest {
    if let script { return .command(script) }
    guard let name = task.first else {
      throw CommandFailure.usage(
        "run needs either a task or --command",
        help: "see `tasks` of the node's services, or the fleet's RUNBOOK.md")
    }
    return .task(name, arguments: Array(task.dropFirst()))
  }

  /// Returns the exit status and the output of one node as members of the JSON document.
  private func makeJSONMembers(for result: HostProgram.Result?) -> [JSONValue.Member] {
    guard let result else { return [] }
    return [
      .init("status", .integer(Int(result.status))),
      .init("output", .string(String(decoding: result.output, as: UTF8.self))),
      .init("errors", .string(String(decoding: result.errors, as: UTF8.self))),
    ]
  }
}
