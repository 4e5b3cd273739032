internal import Diagnostics
internal import FleetModel
internal import NodeConnections

/// NixOS: a release is a whole system, which Nix builds from the fleet's flake.
struct NixOSSystem: NodeSystem {
  /// Otherwise the flake is the user's, and the node gets nothing but its system.
  let isGenerated: Bool
  var needsInstaller: Bool { isGenerated }
  let output = Output.nixos
  let unknownRelease = "the flake's system"
  let isWholeSystem = true

  func runs(on answer: NodeAnswer) -> Bool { answer.systemID == KnownSystem.nixos.id }
  var wrongMachineHelp: String {
    "check access: {ssh: …} and the node's addresses; \(isGenerated ? "deploy --install" : "nixos-anywhere") installs NixOS"
  }
  func stuckHelp(_ next: NextCommands) -> String { "reboot the node" }

  func files(for node: DeploymentNode, _ answer: NodeAnswer, _ supplies: Supplies) -> [Supplies.File] {
    answer.hasKeys || !isGenerated ? [] : supplies.keys
  }

  func release(in directory: String) -> BuiltRelease? { nil }
  func release(of node: Name, in flake: FleetFlake) async throws(FleetFlake.Failure) -> BuiltRelease? {
    try await flake.evaluate(node)
  }

  /// Nix says what is wrong when it is asked for the release.
  func buildFindings(of node: DeploymentNode, _ next: NextCommands) -> Report { Report() }
  func keptReleases(on node: DeploymentNode, _ answer: NodeAnswer, _ supplies: Supplies?, _ shell: NodeShell)
    -> [RollbackTarget]?
  {
    answer.status?.keptSystems.map { RollbackTarget($0) }
  }
  func preview(
    of step: DeploymentStep, _ choices: DeploymentChoices, _ supplies: Supplies?, _ shell: NodeShell
  )
    -> NodePreview?
  { nil }

  func updater(for order: UpdateOrder) -> any NodeUpdater {
    RecordingUpdater(order: order, updater: NixOSUpdater(order: order))
  }
}
