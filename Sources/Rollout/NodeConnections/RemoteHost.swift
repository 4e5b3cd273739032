/// A node as ssh reaches it.
public struct RemoteHost: Hashable, Sendable {
  /// The node's name.
  public let node: String
  /// What ssh calls it: a name of the operator's own configuration, a host name or an address.
  public let destination: String
  /// The account.
  public let user: String

  /// Describes a node.
  public init(node: String, destination: String, user: String) {
    self.node = node
    self.destination = destination
    self.user = user
  }

  /// The destination where a colon would end it.
  var bracketed: String { destination.contains(":") ? "[\(destination)]" : destination }

  /// Whether commands need sudo(8).
  var needsSudo: Bool { user != "root" }
}
