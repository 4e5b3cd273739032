internal import CommandLineKit
internal import Deployment
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import Pipeline
internal import Profiles

/// `imagegen history`: what the nodes remember.
enum HistoryCommand {
  nonisolated(nonsending) static func run(_ session: Session) async throws -> ExitStatus {
    let operands = try NodeOperands(session.arguments.operands, session.arguments)
    let selection = try operands.select(in: session.profiles, reading: .salvaging)
    var report = selection.report.errors
    var nodes: [JSONValue] = []
    for part in selection.parts where !selection.report.hasErrors {
      let found = try await session.withReachableNodes(of: part, words: operands.words) { fleet, _ in
        let history = await FleetHistory(querying: part.nodes, in: fleet)
        if session.format == .text { try Console.print(rows: history.text + TextTable.text(history.rows)) }
        nodes += history.jsonObjects
        return history.report
      }
      report.merge(found)
    }
    try session.show(
      report, sources: selection.registry, members: [.init("nodes", .array(nodes))], isFitted: true)
    return report.rolloutStatus
  }
}
