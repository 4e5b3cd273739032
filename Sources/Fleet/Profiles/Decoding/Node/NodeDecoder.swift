internal import Diagnostics
internal import Digests
internal import FleetModel
internal import YAMLSources

/// Decodes the parts of a node that follow from its merged settings alone. `NodeSettingsCheck` reports their errors.
struct NodeDecoder {
  /// The settings of the fleet's `defaults`, the node's roles and the node itself, merged.
  let tree: YAMLNode
  let entry: NodeEntry
  let fleet: Fleet

  /// Returns the node with its own settings, but without its network, disks, included files and services.
  ///
  /// Returns `nil` if the node has no `hostname`, and its name is not a valid host name.
  func decodeNode(roles: [Sourced<Name>]) -> Node? {
    let defaultHostName = DomainName(entry.name.value.description).map { Sourced($0, entry.name.origin) }
    guard let hostName = entry.hostName ?? defaultHostName else { return nil }
    var node = Node(
      name: entry.name, hostName: hostName, fullName: fleet.fullName(of: entry), fleet: fleet.name.value,
      hostID: entry.hostID ?? deriveHostID(), mode: fleet.mode(of: entry), target: decodeTarget(),
      access: decodeAccess(), firstBoot: decodeFirstBoot(), machine: decodeMachine())
    node.roles = roles
    node.clusterRole = decodeClusterRole(roles: roles)
    node.outputs = tree.nodeOutputs
    if fleet.hasOwnFlake {
      node.ownConfiguration = tree[NodeKeys.configuration] ?? entry.name.map(\.description)
      node.outputs = tree.contains(NodeKeys.mac) ? [.nixos, .netboot] : [.nixos]
      node.firstBoot.isEnabled = Sourced(false, .standard("flake"))
    }
    node.netboot = decodeNetboot()
    node.power = decodePower()
    node.sysctl = decodeSysctl()
    let kernel = tree.section(NodeKeys.kernel)
    node.kernelModules = kernel[KernelKeys.modules]
    node.bootModules = kernel[KernelKeys.bootModules]
    node.kernelArguments = kernel[KernelKeys.arguments]
    node.packages = tree[NodeKeys.packages]
    node.replacedPackages = tree[NodeKeys.replacesPackages]
    node.mirrors = decodeMirrors()
    node.hasNetworkFiles = tree[NodeKeys.networkd]
    node.firewall = tree[NodeKeys.firewall]
    node.timeZone = tree[NodeKeys.timeZone]
    return node
  }

  /// Returns the directory to which secrets are delivered unless a service chooses another.
  func decodeSecretsDirectory() -> TargetPath {
    tree[NodeKeys.secretsDirectory]?.value
      ?? TargetPath(tree.targetsNixOS ? NodeKeys.nixosSecretsDirectory : NodeKeys.otherSecretsDirectory)
      ?? .root
  }

  /// Returns the default of `host-id`, which is made from the names of the fleet and the node.
  private func deriveHostID() -> Sourced<String> {
    let digest = SHA256.digest(of: Array("imagegen host-id \(fleet.name.value)/\(entry.name.value)".utf8))
    return Sourced(String(digest.description.prefix(8)), .standard("node.host-id"))
  }

  /// Returns `cluster-role`, or else the first of `roles` that is named after a cluster role, or else the default.
  private func decodeClusterRole(roles: [Sourced<Name>]) -> String {
    tree[NodeKeys.clusterRole]?.value
      ?? roles.map(\.value.description).first(where: NodeKeys.clusterRoles.contains)
      ?? NodeKeys.defaultClusterRole
  }

  /// Returns the settings in `sysctl`, sorted by key.
  private func decodeSysctl() -> [(key: String, value: Sourced<String>)] {
    let entries = tree[NodeKeys.sysctl]?.entries ?? []
    return entries.compactMap { entry in entry.value.sourcedText.map { (entry.key, $0) } }
      .sorted { $0.key < $1.key }
  }
}
