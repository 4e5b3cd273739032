internal import Deployment
internal import FleetAccess
internal import Pipeline

/// A command that changes running nodes step by step. `RolloutRunner` executes it.
protocol RolloutCommand: Command {
  var planning: PlanOptions { get }
  var rollout: RolloutOptions { get }
  var payload: RolloutPayload { get }
  var build: BuildOptions { get }

  /// Loads the fleets that the operands name, and throws if the options do not suit them.
  func selectFleets(in session: Session) throws -> FleetSelection

  /// Returns the command line that makes the same plan for one fleet again.
  func repeatedCommand(for part: FleetSelection.Part) -> RepeatedCommand

  /// Sets what the rollout does, such as a restart or a rollback, and any other settings that only this command has.
  func configure(_ settings: inout DeploymentOptions, for fleet: ConnectedFleet) throws
}

extension RolloutCommand {
  var build: BuildOptions { BuildOptions() }
}

/// The part of the profiles that a rollout sends to the nodes, which decides what is built first.
enum RolloutPayload {
  /// The nodes work with the releases that they have.
  case nothing
  /// The nodes get the release of the last build.
  case lastBuild
  /// The nodes get the current secrets. The output is written again, but no build step runs.
  case secrets
  /// The nodes get a newly built release.
  case release

  var needsBuild: Bool { self == .secrets || self == .release }
}
