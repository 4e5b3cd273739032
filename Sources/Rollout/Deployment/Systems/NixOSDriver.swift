internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// Deploys NixOS systems, which Nix builds from the fleet's flake.
struct NixOSDriver: ReleaseDriver {
  /// Returns the release keys if the node uses the installer and has no keys yet.
  func initialFiles(for node: FleetNode, answer: NodeAnswer, prerequisites: NodePrerequisites)
    -> [NodePrerequisites.File]
  {
    answer.hasKeys || !node.system.needsInstaller ? [] : prerequisites.releaseKeys
  }

  /// Has Nix evaluate the node's system in the flake.
  func evaluateRelease(of node: Name, in flake: FleetFlake) async throws(FlakeError) -> BuiltRelease? {
    try await flake.evaluateSystem(of: node)
  }

  /// Returns no findings, because Nix reports any error when it evaluates the release.
  func checkBuiltRelease(of node: FleetNode, suggestions: CommandSuggestions) -> Report { Report() }

  /// Returns the systems that the node's answer lists for a rollback, without another query.
  func fetchKeptReleases(
    on node: FleetNode, answer: NodeAnswer, prerequisites: NodePrerequisites?, shell: NodeShell
  ) -> [RollbackTarget]? {
    answer.status?.keptSystems.map { RollbackTarget($0) }
  }

  /// Returns `nil`, because the dry run of a NixOS system is a later stage of planning.
  func fetchPreview(
    of step: DeploymentStep, options: DeploymentOptions, prerequisites: NodePrerequisites?, shell: NodeShell
  ) -> NodePreview? { nil }

  /// Also stops the services of these directories, which may run if a directory was lost under them.
  func beginRestore(of names: [String], on node: FleetNode, context: ExecutionContext)
    async throws(ConnectionFailure) -> (waiting: [String], outcome: NodeShell.Outcome)
  {
    let owners = node.profile.owners(ofDirectories: names)
    let units = node.services.filter { owners.contains($0.name) && !$0.profile.isSSHServer }
      .flatMap { $0.profile.socketUnits + $0.units }
    return try await context.shell.beginRestore(of: names, stopping: units, onNixOS: node.host)
  }

  func finishRestore(of names: [String], on node: FleetNode, context: ExecutionContext)
    async throws(ConnectionFailure) -> NodeShell.Outcome
  {
    let owners = names.compactMap { name in
      node.profile.services.first { $0.dataDirectories.contains(name) }.map { service in
        DirectoryOwner(directory: name, user: service.user?.description, unit: service.startedUnits.first)
      }
    }
    return try await context.shell.finishRestore(of: names, owners: owners, onNixOS: node.host)
  }

  func makeUpdater(for request: UpdateRequest) -> any NodeUpdater {
    NixOSUpdater(request: request)
  }
}
