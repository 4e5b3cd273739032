internal import FleetModel

/// A service as one node runs it, and what it needs from that node.
struct ResolvedService {
  /// The service itself, its findings, and the other nodes that it names.
  var evaluation: Evaluation
  /// The secrets and certificates that the node must get for it.
  let deliveries: [Delivery]
  /// The ports that the program is told about, in its command, its variables or its files.
  let passedPorts: Set<Name>
}
