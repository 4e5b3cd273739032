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
    triesStandardPort = node.nodeSystem.mayUseStandardPort
    jump = node.access.jump?.value
    aliases = HostKeyPins.Host(node).aliases
  }

  /// How ssh reaches a node's host in a lab: by the node's name. A lab has neither the routers nor the jump hosts on the way.
  public init(inLab node: Node) {
    let name: String = node.name.value.description
    self.init(node: name, destination: name, user: node.access.user.value.description)
    aliases = HostKeyPins.Host(node).aliases
  }
}
