/// Another node of the fleet that a firewall cannot identify, because no profile has its address.
public struct UnknownNeighbour: Sendable {
  public let node: Name
  /// The network in which it may call, or `nil` if the node that it calls is in no network.
  public let network: Name?

  public init(node: Name, network: Name?) {
    self.node = node
    self.network = network
  }
}
