internal import FleetAccess
internal import Diagnostics
internal import NodeConnections

/// The commands that carry out a step on one kind of system.
protocol NodeUpdater: Sendable {
  typealias Outcome = NodeShell.Outcome

  /// How much `stage` has to send.
  var stagedBytes: Int { get }

  /// Brings the release to the node; nothing that runs changes.
  func stage() async throws(ConnectionFailure) -> Outcome
  /// What begins the switch. The node undoes that unless `confirmation` follows in time.
  func makeSwitchCommand(confirmWithin seconds: Int) async throws(ConnectionFailure) -> NodeCommand
  /// Waits until all services are ready, and stay so.
  func waitUntilHealthy(_ wait: HealthWait) async throws(ConnectionFailure) -> Outcome
  var confirmCommand: NodeCommand { get }
  /// Begins to undo the switch now, unless it was confirmed or undone.
  func beginRollback() async throws(ConnectionFailure) -> Outcome
}

/// Everything that an updater may need for its step.
struct UpdateRequest: Sendable {
  let step: DeploymentStep
  /// A tar archive.
  let secrets: [UInt8]
  /// Whether the plan has accepted that a group has no majority meanwhile.
  let isWithoutMajority: Bool
  @Indirect private(set) var context: ExecutionContext
  /// The units that start before the others do; none if all start at once.
  var firstUnits: [String] = []
  /// See `FleetMoves.unitOrder`.
  var moving: (starting: [String], reloading: [String]) = ([], [])
}
