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
  let unknownReleaseName = "the flake's system"
  let isWholeSystem = true
  let releaseDirectories: [String] = ["/nix/store", "/nix/var", "/boot", "/var/lib/imagegen"]
  let isDescribedByScripts: Bool = true
  var mayUseStandardPort: Bool { isGenerated }
  let arrayRepairLimitation: String? = "runs NixOS"
  let bootLoaderHelp: String =
    "format and mount its ESP, and run `/run/current-system/bin/switch-to-configuration boot` with "
    + "NIXOS_INSTALL_BOOTLOADER=1 once the profile names the new disk and is deployed"

  func sudoHelp(adding line: String) -> String {
    "add `\(line)` to `security.sudo.extraConfig` in its NixOS configuration, and switch to that once with nixos-rebuild"
  }

  func grantedLogins(of node: Node) -> [Admin] { node.access.admins }

  /// A task runs on the system that the node has now. One that an earlier version generated has no links to programs, and
  /// its before-update task would prevent the update that brings them.
  func taskSetupArguments(for service: Service) -> [String] {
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

  func upgradeHelp(for node: Name, suggestions: CommandSuggestions) -> String {
    "run `\(suggestions.command(.pin))`, then `\(suggestions.command(.deploy))`"
  }

  func runs(on answer: NodeAnswer) -> Bool { answer.systemID == KnownSystem.nixos.id }
  var wrongMachineHelp: String {
    "check access: {ssh: …} and the node's addresses; \(isGenerated ? "`\(imagegen: .install)`" : "nixos-anywhere") installs NixOS"
  }
  func failedRollbackHelp(suggestions: CommandSuggestions) -> String { "reboot the node" }

  func loadRelease(in directory: String) -> BuiltRelease? { nil }
}
