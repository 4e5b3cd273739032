public import FleetModel
public import NodeConnections
internal import SecretStore

extension RemoteHost {
  /// How ssh reaches a node, by its profile.
  public init(_ node: Node) {
    self.init(
      node: node.name.value.description, destination: node.access.sshHost.value,
      user: node.access.user.value.description)
    address = node.sshAddress?.description
    port = node.access.port.map { Int($0.value.value) }
    triesStandardPort = node.target.isNixOS && node.ownConfiguration == nil
    jump = node.access.jump?.value
    aliases = HostKeyPins.Host(node).aliases
  }
}
