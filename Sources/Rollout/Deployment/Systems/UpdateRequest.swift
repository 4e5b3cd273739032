internal import Diagnostics

/// The input from which a `NodeUpdater` builds the commands of a step.
struct UpdateRequest: Sendable {
  let step: DeploymentStep
  /// The secrets to deliver, as a tar archive.
  let secretsArchive: [UInt8]
  /// Whether the plan accepts that a group has no majority during the switch.
  let allowsMajorityLoss: Bool
  @Indirect private(set) var context: ExecutionContext
  /// The tasks that run once in the rollout, and on this node.
  let tasks: [PlannedTask]
  /// The only units that the switch starts before its tasks run. It is empty if all units start at once.
  let firstStageUnits: [String]
  /// The units of services that move to the node, which must start before their callers there change.
  let unitsToStartFirst: [String]
  /// The units that call a service which leaves the node, and must reload before it stops.
  let unitsToReloadFirst: [String]
}
