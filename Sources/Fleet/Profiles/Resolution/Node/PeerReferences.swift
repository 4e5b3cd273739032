internal import FleetModel

/// The other nodes to which the services of a node refer.
struct PeerReferences {
  /// The nodes that the services call by name, and that the hosts file must therefore list.
  var names: Set<Name> = []
  /// The network to which a node's name has to lead, for each node that is called at a port bound to a network.
  var networks: [Name: Sourced<Name>] = [:]
}
