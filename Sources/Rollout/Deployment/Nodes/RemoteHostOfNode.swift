internal import FleetModel
internal import NodeConnections

extension RemoteHost {
  /// How ssh reaches a node, by its profile.
  init(_ node: Node) {
    self.init(
      node: node.name.value.description, destination: node.access.sshHost.value,
      user: node.access.user.value.description)
  }
}
