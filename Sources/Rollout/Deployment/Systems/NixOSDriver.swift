internal import FleetAccess
internal import Diagnostics
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// Deploys NixOS systems, which Nix builds from the fleet's flake.
struct NixOSDriver: ReleaseDriver {
  func initialFiles(for node: FleetNode, answer: NodeAnswer, prerequisites: NodePrerequisites)
    -> [NodePrerequisites.File]
  {
    answer.hasKeys || !node.system.needsInstaller ? [] : prerequisites.releaseKeys
  }

  func evaluateRelease(of node: Name, in flake: FleetFlake) async throws(FlakeError) -> BuiltRelease? {
    try await flake.evaluateSystem(of: node)
  }

  /// Returns no findings, because Nix reports any error when it evaluates the release.
  func checkBuiltRelease(of node: FleetNode, suggestions: CommandSuggestions) -> Report { Report() }

  func fetchKeptReleases(
    on node: FleetNode, answer: NodeAnswer, prerequisites: NodePrerequisites?, shell: NodeShell
  )
    -> [RollbackTarget]?
  {
    answer.status?.keptSystems.map { RollbackTarget($0) }
  }

  func fetchPreview(
    of step: DeploymentStep, options: DeploymentOptions, prerequisites: NodePrerequisites?, shell: NodeShell
  )
    -> NodePreview?
  { nil }

  func makeUpdater(for request: UpdateRequest) -> any NodeUpdater {
    NixOSUpdater(request: request)
  }
}
