internal import Deployment
internal import CommandLineKit
internal import Diagnostics
internal import Pipeline

/// `imagegen secrets adopt` copies the nodes' secrets into a new secret store, and makes the nodes trust that store.
struct SecretsAdoptCommand: MachineCommand {
  static let spec: CommandSpec = .init(
    "adopt",
    summary: "after --start-anew: copy the nodes' secrets into the new secret store, and have them trust it",
    discussion:
      "Lists what that costs. At a terminal it then asks for confirmation, which --yes skips. No service restarts.",
    operands: [OperandSpec("FLEET", .one, help: "the fleet")],
    options: [.onlyNode] + PlanOptions.specs + [.without, .pin],
    examples: [.init("imagegen secrets adopt shop", "show what the nodes still have, and ask")])

  private let nodes: NodeOperands
  private let consent: ConsentOptions
  private let rollout: RolloutOptions

  init(_ session: Session) throws {
    let nodes = try NodeOperands(fleet: session.arguments.operands[0], session.arguments, form: "FLEET")
    try self.init(session, nodes: nodes, mayAsk: true)
  }

  init(_ session: Session, nodes: NodeOperands, mayAsk: Bool) throws {
    self.nodes = nodes
    consent = try PlanOptions(session, mayAsk: mayAsk).consent
    rollout = try RolloutOptions(session.arguments)
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    let selection = try nodes.loadFleets(in: session).having(.secrets)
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
