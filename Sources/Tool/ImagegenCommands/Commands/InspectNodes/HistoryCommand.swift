internal import CommandLineKit
internal import Deployment
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import Pipeline
internal import Profiles

/// `imagegen history` shows the rollouts that the nodes remember.
struct HistoryCommand: Command {
  static let spec: CommandSpec = .init(
    "history", summary: "show who deployed which version and commit, when, and with what result",
    discussion: """
      Asks the nodes over SSH and changes nothing. Also lists the releases that they keep for a rollback. Needs \
      neither a build nor the key of the secret store. Exits with 3 if a node does not answer.
      """,
    operands: [.nodesOfOnlyFleet],
    options: [.fleet, .allNodes],
    examples: [
      .init("imagegen history etcd", "show the rollouts of the fleet etcd, the latest first"),
      .init("imagegen history etcd/node01 --format json", "print those of one node for a program"),
    ])

  static let scope: CommandScope = .fleet
  static let commonOptions: CommonOptions = [.project, .jobs, .talk]

  private let operands: NodeOperands

  init(_ arguments: ParsedArguments, in session: Session) throws {
    operands = try NodeOperands(arguments, in: session)
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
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
