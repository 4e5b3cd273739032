public import FleetModel
public import NodeConnections
internal import SecretStore

extension RemoteHost {
  /// Creates the ssh destination that a node's profile describes.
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

  /// Creates the ssh destination of a node that is being installed, and so has no unmanaged address yet.
  public init(installing node: Node) {
    self.init(node)
    address = node.installerSSHAddress?.description
  }

  /// Creates the ssh destination of a node in a lab. It uses the node's name, because a lab has neither the
  /// routers nor the jump hosts of the real network.
  public init(inLab node: Node) {
    let name = node.name.value.description
    self.init(node: name, destination: name, user: node.access.user.value.description)
    aliases = HostKeyPins.Host(node).aliases
  }
}
