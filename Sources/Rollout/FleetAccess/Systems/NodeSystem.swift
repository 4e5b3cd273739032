internal import Diagnostics
public import FleetModel
public import NodeConnections

/// The behaviour that differs between NixOS and the distributions, such as Debian, whose releases are bundles.
public protocol NodeSystem: Sendable {
  /// The output of `build` that is the node's release.
  var output: Output { get }
  /// The name that a plan shows for a release that has not been built or evaluated.
  var unknownReleaseName: String { get }
  /// Whether a release may bring another kernel, and change any unit of the machine.
  var isWholeSystem: Bool { get }
  /// Whether a rollout runs imagegen-install on the node.
  var needsInstaller: Bool { get }
  /// The directories to which a rollout writes.
  var releaseDirectories: [String] { get }

  /// Whether the node is asked for its Nix system, and scripts probe its services in place of the installer.
  var isDescribedByScripts: Bool { get }
  /// Whether the node may still have sshd on port 22, as a system gets the profile's port only with a
  /// release.
  var mayUseStandardPort: Bool { get }
  /// Returns the ssh keys to which a release gives access, regardless of those that the machine already has.
  func grantedKeys(of node: Node) -> [Sourced<String>]
  /// Returns the arguments that make run-task.sh prepare the node for a task of this service.
  func taskSetupArguments(for service: Service) -> [String]
  /// Returns advice for a node whose packages `upgrade` cannot upgrade.
  func upgradeHelp(for node: Name, suggestions: CommandSuggestions) -> String
  /// Returns advice on how to add a line to the node's sudo configuration.
  func sudoHelp(adding line: String) -> String
  /// The advice on how to make a new disk bootable by hand.
  var bootLoaderHelp: String { get }
  /// The reason why `disk replace` cannot repair the node's mdraid arrays, or `nil` if it can.
  var arrayRepairLimitation: String? { get }

  /// Returns whether the machine runs the expected OS: NixOS for a NixOS node, or any other for a node with bundles.
  func runs(on answer: NodeAnswer) -> Bool
  /// The advice for a machine that turns out not to be the node.
  var wrongMachineHelp: String { get }
  /// Returns advice for a node whose rollback has failed.
  func failedRollbackHelp(suggestions: CommandSuggestions) -> String

  /// Reads the release from a node's directory in `out/FLEET`. Returns `nil` if `build` wrote none there.
  func loadRelease(in directory: String) -> BuiltRelease?
}

extension Node {
  /// The kind of system that the node runs, which decides how it receives releases.
  public var nodeSystem: any NodeSystem {
    target.isNixOS
      ? NixOSSystem(isGenerated: ownConfiguration == nil) : BundleSystem()
  }
}
