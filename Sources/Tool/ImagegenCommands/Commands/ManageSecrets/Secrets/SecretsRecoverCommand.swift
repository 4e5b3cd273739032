internal import CommandLineKit
internal import Deployment
internal import Diagnostics
internal import FleetAccess
internal import Pipeline
internal import Profiles

/// `imagegen secrets recover` copies the values that the nodes use into the secret store.
struct SecretsRecoverCommand: Command {
  static let spec: CommandSpec = .init(
    "recover", summary: "copy the value that the nodes run into the secret store",
    discussion: "Changes no node. At a terminal it asks for confirmation, which --yes skips.",
    operands: [SecretOperands.spec], options: [.onlyNode] + PlanOptions.specs + [.without, .pin],
    examples: [
      .init(
        "imagegen secrets recover shop/db-password", "get a password that this copy of the secret store lacks"
      )
    ])

  static let scope: CommandScope = .fleet
  static let commonOptions: CommonOptions = .all

  private let secrets: SecretOperands
  private let consent: ConsentOptions
  private let rollout: RolloutOptions

  init(_ arguments: ParsedArguments, in session: Session) throws {
    secrets = try SecretOperands(arguments, in: session)
    consent = try PlanOptions(arguments, in: session).consent
    rollout = try RolloutOptions(arguments)
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    let selection = try secrets.nodes.loadFleets(in: session, reading: .lenient).having(.secrets)
    try rollout.validate(for: selection)
    try selection.requireOneFleet(for: "secrets recover")
    let runner = try FleetRunner(session: session, selection: selection, consent: consent, pins: rollout.pins)
    if let part = selection.parts.first {
      let command = RepeatedCommand(
        verb: .secretsRecover, arguments: secrets.repeatedArguments(for: part), decisions: rollout.exclusions)
      try await runner.withConnectedFleet(of: part, offering: command) { fleet in
        let settings = try rollout.resolve(for: part.nodes, in: fleet, jobs: session.jobs) { settings in
          settings.secrets.recovered = try fleet.model.resolveSecrets(secrets.names)
        }
        return try await runner.recoverSecrets(from: fleet, settings: settings)
      }
    }
    return try runner.printResult()
  }
}
