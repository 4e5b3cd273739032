internal import Diagnostics
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// An installed distribution whose releases are bundles, which `imagegen-install` installs.
struct BundleSystem: NodeSystem {
  let output: Output = .bundle
  let unknownReleaseName: String = "no bundle"
  let isWholeSystem: Bool = false
  let needsInstaller: Bool = true
  let releaseDirectories: [String] = ["/etc/imagegen", "/var/lib/imagegen", "/var/lib/imagegen/releases"]
  let isDescribedByScripts: Bool = false
  let mayUseStandardPort: Bool = false
  let arrayRepairLimitation: String? = nil
  let bootLoaderHelp: String =
    "format its ESP, correct /etc/fstab, and run `imagegen-update-boot` (for BIOS: `grub-install NEW`)"

  /// Returns advice on how to add a line to the node's sudoers file.
  func sudoHelp(adding line: String) -> String {
    "add `\(line)` to /etc/sudoers.d/imagegen on the node, where no later file may have another rule for that user"
  }

  /// Returns the keys of all logins that a bundle manages.
  func grantedKeys(of node: Node) -> [Sourced<String>] { node.logins.flatMap(\.keys) }

  /// Returns no arguments for run-task.sh, because only NixOS needs to be prepared for a task.
  func taskSetupArguments(for service: Service) -> [String] { [] }

  /// Returns the advice to exclude a node whose packages cannot be upgraded.
  func upgradeHelp(for node: Name, suggestions: CommandSuggestions) -> String {
    "leave it out with --without \(node)"
  }

  /// Returns whether the machine runs anything but NixOS. The installer compares the distribution and its
  /// version itself.
  func runs(on answer: NodeAnswer) -> Bool { answer.systemID != KnownSystem.nixos.id }

  let wrongMachineHelp: String = "check access: {ssh: …} and the node's addresses"

  /// Returns the advice to fix the cause of a failed rollback and retry.
  func failedRollbackHelp(suggestions: CommandSuggestions) -> String {
    "fix the cause, then run `\(suggestions.retry)`"
  }

  /// Reads the bundle in a node's build directory. Returns `nil` if there is none.
  func loadRelease(in directory: String) -> BuiltRelease? { BuiltRelease(nodeDirectory: directory) }
}
