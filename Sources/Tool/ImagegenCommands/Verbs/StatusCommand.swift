internal import CommandLineKit
internal import Deployment
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import Host
internal import Pipeline

/// `imagegen status`: what the nodes of a fleet run.
enum StatusCommand {
  nonisolated(nonsending) static func run(_ session: Session) async throws(CommandFailure) -> ExitStatus {
    let operands = session.arguments.operands
    let selection = try NodeOperands.fleet(session.arguments, in: session.profiles, places: session.places)
    var report = selection.report.errors
    var members: [JSONValue.Member] = []
    if let part = selection.parts.first, !report.hasErrors {
      report = try await session.withNodes(of: part, words: operands) { deployment throws(CommandFailure) in
        let overview = await FleetOverview(asking: deployment, now: HostClock.secondsSince1970)
        if session.format == .text { try Console.print(rows: overview.text + TextTable.text(overview.rows)) }
        members = overview.members
        return overview.report
      }
    }
    try session.show(report, sources: selection.registry, members: members, isFitted: true)
    return report.rolloutStatus
  }
}
