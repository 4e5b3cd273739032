internal import CommandLineKit
internal import Deployment
internal import Diagnostics
internal import FleetAccess
internal import Pipeline
internal import Profiles

/// `imagegen secrets restore` brings back the previous values of secrets, on the nodes and in the secret store.
struct SecretsRestoreCommand: RolloutCommand {
  static let spec: CommandSpec = .init(
    "restore", summary: "restore the previous value of a secret, on the nodes and in the secret store",
    discussion:
      "Keeps the releases, and sends the value in the steps of a rollout. At a terminal it asks for confirmation, which --yes skips.",
    operands: [SecretOperands.spec],
    options: [.onlyNode] + PlanOptions.specs + RolloutOptions.specs(includingOffline: false) + [.replaceKey],
    examples: [
      .init("imagegen secrets restore shop/db-password", "restore a password that was replaced by mistake")
    ])

  static let scope: CommandScope = .fleet
  static let commonOptions: CommonOptions = .all

  private let secrets: SecretOperands
  let planning: PlanOptions
  let rollout: RolloutOptions
  let payload: RolloutPayload = .secrets

  init(_ arguments: ParsedArguments, in session: Session) throws {
    secrets = try SecretOperands(arguments, in: session)
    planning = try PlanOptions(arguments, in: session)
    rollout = try RolloutOptions(arguments)
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    try await RolloutRunner.run(self, in: session).printResult()
  }

  /// Loads the fleets that the operands name, and throws if the options do not suit them.
  func selectFleets(in session: Session) throws -> FleetSelection {
    let selection = try secrets.nodes.loadFleets(in: session, reading: .lenient).having(.secrets)
    try rollout.validate(for: selection)
    try selection.requireOneFleet(for: "secrets restore")
    return selection
  }

  /// Returns the command line that makes the same plan for one fleet again.
  func repeatedCommand(for part: FleetSelection.Part) -> RepeatedCommand {
    RepeatedCommand(
      verb: .secretsRestore, arguments: secrets.repeatedArguments(for: part) + rollout.repeatedArguments,
      decisions: rollout.decisions)
  }

  /// Makes the rollout restore the previous values of the named secrets, or throws if the fleet lacks one of them.
  func configure(_ settings: inout DeploymentOptions, for fleet: ConnectedFleet) throws {
    settings.goal = .secrets
    settings.secrets.restored = try fleet.model.resolveSecrets(secrets.names)
  }
}
