internal import CommandLineKit
internal import Deployment
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import Host
internal import Pipeline

/// `imagegen run`: a task of a service, or a command, on one running node.
enum RunCommand {
  nonisolated(nonsending) static func run(_ session: Session) async throws(CommandFailure) -> ExitStatus {
    let operands = session.arguments.operands
    let request = try request(session.arguments)
    let selection = try FleetSelection(profiles: session.profiles, operands: Array(operands.prefix(1)))
    var report = selection.report.errors
    var result: HostProgram.Result?
    if let part = selection.parts.first, let name = part.nodes.first, !report.hasErrors {
      let words =
        session.arguments.words(of: "command") + operands.prefix(2) + (operands.count > 2 ? ["--"] : [])
        + operands.dropFirst(2)
      report = try await session.withNodes(of: part, words: words) { deployment throws(CommandFailure) in
        let ran = try await request.run(
          on: deployment.node(name.description), of: deployment, showsOutput: session.format == .text)
        result = ran.value
        return ran.report
      }
    }
    var members: [JSONValue.Member] = []
    if let result, session.format != .text {
      members = [
        .init("status", .integer(Int(result.status))),
        .init("output", .string(String(decoding: result.output, as: UTF8.self))),
        .init("errors", .string(String(decoding: result.errors, as: UTF8.self))),
      ]
    }
    try session.show(report, sources: selection.registry, members: members)
    return report.rolloutStatus
  }

  private static func request(_ arguments: ParsedArguments) throws(CommandFailure) -> TaskRequest {
    switch (arguments.operands.dropFirst().first, arguments.value("command")) {
    case (let task?, nil): .task(task, arguments: Array(arguments.operands.dropFirst(2)))
    case (nil, let script?): .command(script)
    default:
      throw .usage(
        "run needs either a task or --command",
        help: "see `tasks` of the node's services, or the fleet's RUNBOOK.md")
    }
  }
}
