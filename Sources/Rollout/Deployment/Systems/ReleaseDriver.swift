internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections

/// The operations of a deployment that differ between bundles and NixOS systems.
protocol ReleaseDriver: Sendable {
  /// Returns the public files that a machine needs before its first release.
  func initialFiles(for node: FleetNode, answer: NodeAnswer, prerequisites: NodePrerequisites)
    -> [NodePrerequisites.File]
  /// Asks Nix for the node's release. Returns `nil` if Nix does not build it.
  func evaluateRelease(of node: Name, in flake: FleetFlake) async throws(FlakeError) -> BuiltRelease?
  /// Reports an error if `build` has not left a release that the node would accept.
  func checkBuiltRelease(of node: FleetNode, suggestions: CommandSuggestions) -> Report
  /// Returns the releases that the node can roll back to, latest first, or `nil` if it cannot list them.
  func fetchKeptReleases(
    on node: FleetNode, answer: NodeAnswer, prerequisites: NodePrerequisites?, shell: NodeShell
  ) async -> [RollbackTarget]?
  /// Asks the node for a dry run of its next release. Returns `nil` if it cannot do one.
  func fetchPreview(
    of step: DeploymentStep, options: DeploymentOptions, prerequisites: NodePrerequisites?, shell: NodeShell
  ) async -> NodePreview?
  /// Makes room for a restore of these directories and databases. Returns those that still wait for one.
  func beginRestore(of names: [String], on node: FleetNode, context: ExecutionContext)
    async throws(ConnectionFailure) -> (waiting: [String], outcome: NodeShell.Outcome)
  /// Gives the restored data to its services, and records that the node has it.
  func finishRestore(of names: [String], on node: FleetNode, context: ExecutionContext)
    async throws(ConnectionFailure) -> NodeShell.Outcome
  /// Returns the updater that sends the commands of a step to the node.
  func makeUpdater(for request: UpdateRequest) -> any NodeUpdater
}

extension FleetNode {
  /// The driver for NixOS if the node runs that, and otherwise the driver for bundles.
  var driver: any ReleaseDriver { system.isWholeSystem ? NixOSDriver() : BundleDriver() }
}
