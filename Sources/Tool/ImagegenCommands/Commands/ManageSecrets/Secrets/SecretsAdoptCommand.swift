internal import CommandLineKit
internal import Deployment
internal import Diagnostics
internal import Pipeline
internal import Profiles

/// `imagegen secrets adopt` copies the nodes' secrets into a new secret store, and makes the nodes trust that store.
struct SecretsAdoptCommand: Command {
  static let spec: CommandSpec = .init(
    "adopt",
    summary: "after --start-anew: copy the nodes' secrets into the new secret store, and have them trust it",
    discussion:
      "Lists what that costs. At a terminal it then asks for confirmation, which --yes skips. No service restarts.",
    operands: [OperandSpec("FLEET", .one, help: "the fleet")],
    options: [.onlyNode] + PlanOptions.specs + [.without, .pin],
    examples: [.init("imagegen secrets adopt shop", "show what the nodes still have, and ask")])

  static let scope: CommandScope = .fleet
  static let commonOptions: CommonOptions = .all

  private let nodes: NodeOperands
  private let consent: ConsentOptions
  private let rollout: RolloutOptions

  init(_ arguments: ParsedArguments, in session: Session) throws {
    nodes = try NodeOperands(arguments, in: session, fleet: arguments.operands[0], form: "FLEET")
    consent = try PlanOptions(arguments, in: session).consent
    rollout = try RolloutOptions(arguments)
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    let selection = try nodes.loadFleets(in: session, reading: .lenient).having(.secrets)
    try rollout.validate(for: selection)
    try selection.requireOneFleet(for: "secrets adopt")
    let runner = try FleetRunner(session: session, selection: selection, consent: consent, pins: rollout.pins)
    if let part = selection.parts.first {
      let command = RepeatedCommand(
        verb: .secretsAdopt, arguments: [part.fleetName] + part.nodeArguments, decisions: rollout.exclusions)
      try await runner.withConnectedFleet(of: part, offering: command) { connectedFleet in
        let settings = try rollout.resolve(for: part.nodes, in: connectedFleet, jobs: session.jobs) {
          settings in
          settings.secrets.adoptsNewStore = true
        }
        return try await runner.recoverSecrets(from: connectedFleet, settings: settings)
      }
    }
    return try runner.printResult()
  }
}
