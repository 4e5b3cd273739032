internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import FleetStatus
internal import Host
internal import Pipeline
internal import Profiles

/// `imagegen status` shows what the nodes of a fleet run.
struct StatusCommand: Command {
  private enum Options {
    static let failOn: OptionSpec = .init(
      "fail-on", .choice(["warning", "error"]), defaultValue: "error",
      help: "lowest severity that exits with 1; a certificate that expires within 30 days is a warning")
  }

  static let spec: CommandSpec = .init(
    "status", summary: "show what the nodes of a fleet run, and what needs attention",
    discussion: """
      Asks all nodes over SSH at the same time and changes nothing. Shows the release of each node, who deployed it, files that were \
      changed on it, services that are not ready, and certificates that expire soon. Exits with 1 for an error, with \
      --fail-on warning also for a warning, and with 3 if a node does not answer.
      """,
    operands: [OperandSpec("FLEET|NODE", .optional, help: "a fleet, or one node; default: the only fleet")],
    options: [
      Options.failOn
    ],
    examples: [
      .init("imagegen status etcd --fail-on warning", "for a scheduled job: fail while there is still time"),
      .init("imagegen status etcd", "show all nodes of the fleet etcd"),
      .init("imagegen status node01", "show one node, and the groups in which it votes"),
      .init("imagegen status etcd --format json", "print the same for a program"),
    ])

  static let scope: CommandScope = .fleet
  static let commonOptions: CommonOptions = .all

  /// The name of a fleet or a node, or nil for the only fleet.
  private let name: String?
  private let failsOnWarning: Bool

  init(_ arguments: ParsedArguments, in session: Session) {
    name = arguments.operands.first
    failsOnWarning = arguments.value(of: Options.failOn) == "warning"
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    let selection = try NodeOperands.loadFleet(
      named: name, in: session, places: session.places, takesNode: true, reading: .salvaging)
    var report = selection.report.errors
    var members: [JSONValue.Member] = []
    if let part = selection.parts.first, !report.hasErrors {
      report = try await session.withNodes(of: part, words: name.map { [$0] } ?? []) { fleet in
        let overview = await FleetOverview(
          querying: fleet, selectedNames: part.isByName ? Set(part.nodes) : nil,
          now: HostClock.secondsSince1970)
        if session.format == .text { try Console.print(rows: overview.text + TextTable.text(overview.rows)) }
        members = overview.jsonMembers
        return fleet.addingProfileFindings(to: overview.report, about: part.nodes)
      }
    }
    try session.show(report, sources: selection.registry, members: members, isFitted: true)
    let isWarned = failsOnWarning && !report.only(.warning).diagnostics.isEmpty
    return isWarned && report.rolloutStatus == .done ? .findings : report.rolloutStatus
  }
}
