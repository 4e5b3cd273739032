internal import NodeConnections

/// The remote commands that change one node, either through `imagegen-install` or through NixOS.
protocol NodeUpdater: Sendable {
  typealias Outcome = NodeShell.Outcome

  /// The estimated number of bytes that `stage()` sends.
  var bytesToStage: Int { get }
  /// The command that makes the switch permanent.
  var confirmCommand: NodeCommand { get }

  /// Stores the release on the node, without changing anything that runs.
  func stage() async throws(ConnectionFailure) -> Outcome
  /// Returns the command that starts the switch. The node rolls back unless `confirmCommand` follows in time.
  func makeSwitchCommand(confirmWithin seconds: Int) async throws(ConnectionFailure) -> NodeCommand
  /// Returns the command that starts these units after a task, or all remaining ones if there are none.
  func makeContinueCommand(starting units: [String], confirmWithin seconds: Int) -> NodeCommand
  /// Waits until all services are ready and have stayed so.
  func waitUntilHealthy(_ wait: HealthWait) async throws(ConnectionFailure) -> Outcome
  /// Starts a rollback at once, unless the switch was already confirmed or rolled back.
  func beginRollback() async throws(ConnectionFailure) -> Outcome
}
