internal import CommandLineKit
internal import Deployment
internal import Diagnostics
internal import Pipeline

/// `imagegen eject` uninstalls imagegen from hosts and leaves their services running.
struct EjectCommand: Command {
  static let spec: CommandSpec = .init(
    "eject", summary: "uninstall imagegen from hosts, and leave their services running",
    discussion: """
      Turns the release of each node into plain files at the same paths, and deletes the releases and imagegen-install. \
      Services, timers, the firewall, logins and secrets stay. A service whose program comes with other files restarts \
      once, on one node at a time. Shows its plan; at a terminal it then asks for confirmation, which --yes skips.
      """,
    operands: [OperandSpec("NODE", .oneOrMore, help: OperandSpec.nodes.help)],
    options: PlanOptions.specs + [.interrupt, .pin],
    examples: [.init("imagegen eject web1 web2", "show what would change on two hosts, and ask")])

  static let scope: CommandScope = .fleet
  static let commonOptions: CommonOptions = .all

  private let nodes: NodeOperands
  private let consent: ConsentOptions
  private let rollout: RolloutOptions

  init(_ arguments: ParsedArguments, in session: Session) throws {
    nodes = try NodeOperands(arguments, in: session)
    consent = try PlanOptions(arguments, in: session).consent
    rollout = try RolloutOptions(arguments)
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    let selection = try nodes.loadFleets(in: session)
    try rollout.validate(for: selection)
    try selection.requireOneFleet(for: "eject")
    let runner = try FleetRunner(session: session, selection: selection, consent: consent, pins: rollout.pins)
    if let part = selection.parts.first {
      let command = RepeatedCommand(
        verb: .eject, arguments: nodes.repeatedArguments(for: part), decisions: rollout.decisions)
      try await runner.withConnectedFleet(of: part, offering: command) { fleet in
        let settings = try rollout.resolve(for: part.nodes, in: fleet, jobs: session.jobs)
        return try await runner.runRemoval(in: fleet) {
          try await FleetEjection(options: settings, fleet: fleet)
        }
      }
    }
    return try runner.printResult()
  }
}
