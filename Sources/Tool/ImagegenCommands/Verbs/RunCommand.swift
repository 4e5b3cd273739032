internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import Host
internal import Pipeline
internal import Profiles
internal import RemoteCommands

/// `imagegen run`: a task of a service, or a command, on running nodes.
enum RunCommand {
  nonisolated(nonsending) static func run(_ session: Session) async throws -> ExitStatus {
    let arguments = session.arguments
    let (names, task) = operands(arguments)
    let nodes = try NodeOperands(names, arguments)
    // An unset shell variable must not mean all nodes.
    guard !nodes.isImplied else {
      throw CommandFailure.usage(
        "run needs a node, a fleet or --all", help: "run `imagegen list` to see them")
    }
    let request = try request(task, arguments)
    let selection = try select(nodes, session)
    // The command line decides on the form of the output, not the size of a fleet.
    let isSingle = names.count == 1 && selection.parts.allSatisfy(\.isByName)
    let place = names.isEmpty ? nodes.words : [names.joined(separator: ",")]
    let words =
      arguments.words(of: "command") + place + task.prefix(1) + (task.count > 1 ? ["--"] : [])
      + task.dropFirst()
    var results: [(label: String, ran: Checked<HostProgram.Result>)] = []
    let report = try await session.withChosenNodes(of: selection, words: words) { nodes in
      results = try await request.run(
        on: nodes, output: session.format != .text ? .collected : isSingle ? .unchanged : .labelled)
      return results.reduce(into: Report()) { $0.merge($1.ran.report) }
    }
    let all = results.map { JSONValue.object([.init("node", .string($0.label))] + members(of: $0.ran.value)) }
    try session.show(
      report, sources: selection.registry,
      members: isSingle ? members(of: results.first?.ran.value) : [.init("nodes", .array(all))])
    return report.rolloutStatus
  }

  /// The nodes, and the task with its arguments.
  private static func operands(_ arguments: ParsedArguments) -> (names: [String], task: [String]) {
    let all = arguments.operands
    let count =
      arguments.flag("command") ? all.count : arguments.flag("all") || arguments.flag("fleet") ? 0 : 1
    let names = all.prefix(count).flatMap { $0.split(separator: ",", omittingEmptySubsequences: false) }
    return (names.map(String.init), Array(all.dropFirst(count)))
  }

  private static func select(_ nodes: NodeOperands, _ session: Session) throws(CommandFailure)
    -> FleetSelection
  {
    do throws(CommandFailure) { return try nodes.select(in: session.profiles, reading: .salvaging) } catch {
      // The second word may be meant as a task.
      guard session.arguments.flag("command"), session.arguments.operands.count > 1 else { throw error }
      let hint = "with --command, every operand is a node or a fleet"
      throw .usage(error.message, help: error.help.map { "\(hint); \($0)" } ?? hint)
    }
  }

  private static func request(_ task: [String], _ arguments: ParsedArguments) throws(CommandFailure)
    -> TaskRequest
  {
    if let script = arguments.value("command") { return .command(script) }
    guard let name = task.first else {
      throw .usage(
        "run needs either a task or --command",
        help: "see `tasks` of the node's services, or the fleet's RUNBOOK.md")
    }
    return .task(name, arguments: Array(task.dropFirst()))
  }

  private static func members(of result: HostProgram.Result?) -> [JSONValue.Member] {
    guard let result else { return [] }
    return [
      .init("status", .integer(Int(result.status))),
      .init("output", .string(String(decoding: result.output, as: UTF8.self))),
      .init("errors", .string(String(decoding: result.errors, as: UTF8.self))),
    ]
  }
}
