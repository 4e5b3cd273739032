internal import Diagnostics
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// A distribution that is there already: its releases are bundles, and `imagegen-install` does the work.
struct BundleSystem: NodeSystem {
  let output = Output.bundle
  let unknownReleaseName = "no bundle"
  let isWholeSystem = false
  let needsInstaller = true
  let releaseDirectories: [String] = ["/etc/imagegen", "/var/lib/imagegen", "/var/lib/imagegen/releases"]
  let isDescribedByScripts: Bool = false
  let mayUseStandardPort: Bool = false
  let arrayRepairLimitation: String? = nil
  let bootLoaderHelp: String =
    "format its ESP, correct /etc/fstab, and run `imagegen-update-boot` (for BIOS: `grub-install NEW`)"

  func sudoHelp(adding line: String) -> String {
    "add `\(line)` to /etc/sudoers.d/imagegen on the node, where no later file may have another rule for that user"
  }
  func grantedLogins(of node: Node) -> [Admin] { node.logins }
  func taskSetupArguments(for service: Service) -> [String] { [] }
  func upgradeHelp(for node: Name, suggestions: CommandSuggestions) -> String {
    "leave it out with --without \(node)"
  }

  /// The installer compares distribution and version itself.
  func runs(on answer: NodeAnswer) -> Bool { answer.systemID != KnownSystem.nixos.id }
  let wrongMachineHelp = "check access: {ssh: …} and the node's addresses"
  func failedRollbackHelp(suggestions: CommandSuggestions) -> String {
    "fix the cause, then run `\(suggestions.retry)`"
  }

  func loadRelease(in directory: String) -> BuiltRelease? { BuiltRelease(nodeDirectory: directory) }
}
