internal import CommandLineKit
internal import Deployment
internal import Diagnostics
internal import FleetAccess
internal import Pipeline

/// `imagegen upgrade` upgrades the packages of running nodes.
struct UpgradeCommand: RolloutCommand {
  static let spec: CommandSpec = .init(
    "upgrade", summary: "upgrade the packages of running nodes, without losing a quorum",
    discussion: """
      Keeps the releases, upgrades the packages with apt in the steps of a rollout, and restarts the services that run \
      old ones. An upgrade is not rolled back. Shows its plan; at a terminal it then asks for confirmation, which --yes skips.
      """,
    usage: "[NODE... | --all]", operands: [.nodes],
    options: [.allNodes, .fleet] + PlanOptions.specs + RolloutOptions.specs(includingOffline: true),
    examples: [
      .init(
        "imagegen upgrade shop --reboot needed --yes", "upgrade all nodes, and reboot those with a new kernel"
      )
    ])

  static let scope: CommandScope = .fleet
  static let commonOptions: CommonOptions = .all

  private let nodes: NodeOperands
  let planning: PlanOptions
  let rollout: RolloutOptions
  let payload: RolloutPayload = .nothing

  init(_ arguments: ParsedArguments, in session: Session) throws {
    nodes = try NodeOperands(arguments, in: session)
    planning = try PlanOptions(arguments, in: session)
    rollout = try RolloutOptions(arguments)
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    try await RolloutRunner.run(self, in: session).printResult()
  }

  /// Loads the fleets that the operands name, and throws if the options do not suit them.
  func selectFleets(in session: Session) throws -> FleetSelection {
    let selection = try nodes.loadFleets(in: session)
    try rollout.validate(for: selection)
    return selection
  }

  /// Returns the command line that makes the same plan for one fleet again.
  func repeatedCommand(for part: FleetSelection.Part) -> RepeatedCommand {
    RepeatedCommand(
      verb: .upgrade, arguments: nodes.repeatedArguments(for: part) + rollout.repeatedArguments,
      decisions: rollout.decisions)
  }

  /// Sets an upgrade of the packages as the rollout's goal.
  func configure(_ settings: inout DeploymentOptions, for fleet: ConnectedFleet) {
    settings.goal = .upgrade
  }
}
