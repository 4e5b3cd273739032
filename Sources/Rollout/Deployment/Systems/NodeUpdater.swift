internal import NodeConnections

/// The commands that carry out a step on one kind of system.
protocol NodeUpdater: Sendable {
  typealias Outcome = NodeShell.Outcome

  /// How much `stage` has to send.
  var stagedBytes: Int { get }

  /// Brings the release to the node; nothing that runs changes.
  func stage() async throws(ConnectionFailure) -> Outcome
  /// Begins the switch. The node undoes it unless `confirm` follows in time.
  func begin(confirmWithin seconds: Int) async throws(ConnectionFailure) -> Outcome
  /// Waits until all services are ready, and stay so.
  func health(_ wait: HealthWait) async throws(ConnectionFailure) -> Outcome
  func confirm() async throws(ConnectionFailure) -> Outcome
  /// Begins to undo the switch now, unless it was confirmed or undone.
  func revert() async throws(ConnectionFailure) -> Outcome
}

/// Everything that an updater may need for its step.
struct UpdateOrder: Sendable {
  let step: DeploymentStep
  /// A tar archive.
  let secrets: [UInt8]
  /// Whether the plan has accepted that a group has no majority meanwhile.
  let isWithoutMajority: Bool
  let context: RunContext
  /// The units that start before the others do; none if all start at once.
  var firstUnits: [String] = []
}
