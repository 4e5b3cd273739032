internal import Diagnostics
internal import FleetModel
internal import NodeConnections
internal import NodeUnits

/// A NixOS installation, whose releases are whole systems that Nix builds from the fleet's flake.
struct NixOSSystem: NodeSystem {
  /// Whether imagegen generates the flake. With the user's own flake, the node gets only its system.
  let isGenerated: Bool
  var needsInstaller: Bool { isGenerated }
  let output: Output = .nixos
  let unknownReleaseName: String = "the flake's system"
  let isWholeSystem: Bool = true
  let releaseDirectories: [String] = ["/nix/store", "/nix/var", "/boot", "/var/lib/imagegen"]
  let isDescribedByScripts: Bool = true
  var mayUseStandardPort: Bool { isGenerated }
  let arrayRepairLimitation: String? = "runs NixOS"
  let bootLoaderHelp: String =
    "format and mount its ESP, and run `/run/current-system/bin/switch-to-configuration boot` with "
    + "NIXOS_INSTALL_BOOTLOADER=1 once the profile names the new disk and is deployed"

  /// Returns advice on how to add a sudoers line to the NixOS configuration.
  func sudoHelp(adding line: String) -> String {
    "add `\(line)` to `security.sudo.extraConfig` in its NixOS configuration, and switch to that once with nixos-rebuild"
  }

  /// Returns the keys of root, the administrators and the users, which the node's NixOS configuration has.
  func grantedKeys(of node: Node) -> [Sourced<String>] {
    node.access.allKeys + node.access.users.flatMap(\.keys)
  }

  /// Returns the arguments that make run-task.sh set up directories, links and the PATH for a task.
  ///
  /// A task runs on the node's current system. A system that an earlier version generated has no links to
  /// programs, so its before-update task would fail and prevent the update that adds them.
  func taskSetupArguments(for service: Service) -> [String] {
    // Tasks that were written for Debian count on its directory for backups.
    var arguments = ["--directory", "/var/backups"]
    if let unit = service.startedUnits.first { arguments += ["--path-of", unit] }
    for program in service.programs {
      if let package = program.treePackage, let prefix = program.treePrefix {
        arguments += ["--tree", package, Program.profilePath(program.executable.value), prefix + "/bin"]
      }
      arguments += program.linksOnNixOS.flatMap {
        ["--link", program.runningPath(of: $0.name), $0.path.description]
      }
    }
    return arguments
  }

  /// Returns the advice to upgrade packages by pinning new versions and deploying them.
  func upgradeHelp(for node: Name, suggestions: CommandSuggestions) -> String {
    "run `\(suggestions.command(.pin))`, then `\(suggestions.command(.deploy))`"
  }

  /// Returns whether the machine that answered runs NixOS.
  func runs(on answer: NodeAnswer) -> Bool { answer.systemID == KnownSystem.nixos.id }

  var wrongMachineHelp: String {
    "check access: {ssh: …} and the node's addresses; \(isGenerated ? "`\(imagegen: .install)`" : "nixos-anywhere") installs NixOS"
  }

  /// Returns the advice to reboot after a failed rollback.
  func failedRollbackHelp(suggestions: CommandSuggestions) -> String { "reboot the node" }

  /// Returns `nil`, because a NixOS release comes from Nix and not from the build directory.
  func loadRelease(in directory: String) -> BuiltRelease? { nil }
}
