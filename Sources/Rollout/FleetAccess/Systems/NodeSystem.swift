internal import Diagnostics
public import FleetModel
public import NodeConnections

/// What differs between the kinds of system that take releases.
public protocol NodeSystem: Sendable {
  /// The output of `build` that is the node's release.
  var output: Output { get }
  /// What the plan calls a release that it has not seen.
  var unknownReleaseName: String { get }
  /// Whether a release may bring another kernel, and change any unit of the machine.
  var isWholeSystem: Bool { get }
  /// Whether a rollout runs imagegen-install on the node.
  var needsInstaller: Bool { get }
  /// The directories to which a rollout writes.
  var releaseDirectories: [String] { get }

  /// Whether the node is asked for its Nix system, and scripts probe its services in place of the installer.
  var isDescribedByScripts: Bool { get }
  /// Whether the node may still have sshd on port 22, as a system gets the profile's port only with a release.
  var mayUseStandardPort: Bool { get }
  /// The logins that a release grants whatever the machine has.
  func grantedLogins(of node: Node) -> [Admin]
  /// Words for the script that runs a task, by which it prepares the node.
  func taskSetupArguments(for service: Service) -> [String]
  /// What to do about a node whose packages `upgrade` cannot upgrade.
  func upgradeHelp(for node: Name, suggestions: CommandSuggestions) -> String
  /// How an operator gives sudo another line.
  func sudoHelp(adding line: String) -> String
  /// How an operator makes a new disk bootable by hand.
  var bootLoaderHelp: String { get }
  /// Why `disk replace` cannot mend the node's mdraid arrays; `nil` if it can.
  var arrayRepairLimitation: String? { get }

  /// Whether a machine runs this kind of system.
  func runs(on answer: NodeAnswer) -> Bool
  /// What to do about a machine that is not the node.
  var wrongMachineHelp: String { get }
  /// What to do about a node that could not go back.
  func failedRollbackHelp(suggestions: CommandSuggestions) -> String

  /// The release in a node's directory of `out/FLEET`, if `build` writes it there.
  func loadRelease(in directory: String) -> BuiltRelease?
}

extension Node {
  /// How it takes releases.
  public var nodeSystem: any NodeSystem {
    target.isNixOS
      ? NixOSSystem(isGenerated: ownConfiguration == nil, compatibility: compatibility) : BundleSystem()
  }
}
