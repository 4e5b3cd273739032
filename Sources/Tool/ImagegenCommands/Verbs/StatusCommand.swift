internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import FleetModel
internal import FleetStatus
internal import Host
internal import Pipeline
internal import Profiles

/// `imagegen status`: what the nodes of a fleet run.
enum StatusCommand {
  nonisolated(nonsending) static func run(_ session: Session) async throws -> ExitStatus {
    let operands = session.arguments.operands
    let selection = try NodeOperands.fleet(
      session.arguments, in: session.profiles, places: session.places, takesNode: true, reading: .salvaging)
    var report = selection.report.errors
    var members: [JSONValue.Member] = []
    if let part = selection.parts.first, !report.hasErrors {
      report = try await session.withNodes(of: part, words: operands) { fleet in
        let overview = await FleetOverview(
          querying: fleet, selectedNames: part.isByName ? Set(part.nodes) : nil,
          now: HostClock.secondsSince1970)
        if session.format == .text { try Console.print(rows: overview.text + TextTable.text(overview.rows)) }
        members = overview.jsonMembers
        return fleet.addingProfileFindings(to: overview.report, about: part.nodes)
      }
    }
    try session.show(report, sources: selection.registry, members: members, isFitted: true)
    let isWarned: Bool =
      session.arguments.value("fail-on") == "warning" && !report.only(.warning).diagnostics.isEmpty
    return isWarned && report.rolloutStatus == .done ? .findings : report.rolloutStatus
  }
}
