internal import Diagnostics
internal import FleetModel
internal import NodeConnections
internal import NodeUnits

/// NixOS: a release is a whole system, which Nix builds from the fleet's flake.
struct NixOSSystem: NodeSystem {
  /// Otherwise the flake is the user's, and the node gets nothing but its system.
  let isGenerated: Bool
  var compatibility: Compatibility = .unversioned
  var needsInstaller: Bool { isGenerated }
  let output = Output.nixos
  let unknownRelease = "the flake's system"
  let isWholeSystem = true
  let releasePlaces: [String] = ["/nix/store", "/nix/var", "/boot", "/var/lib/imagegen"]
  let isDescribedByScripts: Bool = true
  var mayUseStandardPort: Bool { isGenerated }
  let arrayObstacle: String? = "runs NixOS"
  let bootLoaderHelp: String =
    "format and mount its ESP, and run `/run/current-system/bin/switch-to-configuration boot` with "
    + "NIXOS_INSTALL_BOOTLOADER=1 once the profile names the new disk and is deployed"

  func sudoHelp(adding line: String) -> String {
    "add `\(line)` to `security.sudo.extraConfig` in its NixOS configuration, and switch to that once with nixos-rebuild"
  }

  func grantedLogins(of node: Node) -> [Admin] { node.access.admins }

  /// A task runs on the system that the node has now. One that an earlier version generated has no links to programs, and
  /// its before-update task would prevent the update that brings them.
  func taskPreparation(for service: Service) -> [String] {
    // Tasks that were written for Debian count on its directory for backups.
    var words: [String] = ["--directory", "/var/backups"]
    if service.isGenerated, compatibility.includes(.interpretersFromPath),
      let unit = service.startedUnits.first
    {
      words += ["--path-of", unit]
    }
    for program in service.programs {
      if let package = program.treePackage, let prefix = program.treePrefix {
        words += ["--tree", package, Program.profilePath(program.executable.value), prefix + "/bin"]
      }
      words += program.linksOnNixOS.flatMap {
        ["--link", program.runningPath(of: $0.name), $0.path.description]
      }
    }
    return words
  }

  func upgradeHelp(for node: Name, _ next: NextCommands) -> String {
    "run `\(next.command(.pin))`, then `\(next.command(.deploy))`"
  }

  func runs(on answer: NodeAnswer) -> Bool { answer.systemID == KnownSystem.nixos.id }
  var wrongMachineHelp: String {
    "check access: {ssh: …} and the node's addresses; \(isGenerated ? "`\(imagegen: .install)`" : "nixos-anywhere") installs NixOS"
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
    NixOSUpdater(order: order)
  }
}
