/// A node as ssh reaches it.
public struct RemoteHost: Hashable, Sendable {
  /// The node's name.
  public let node: String
  /// What ssh calls it: a name of the operator's own configuration, a host name or an address.
  public let destination: String
  /// The account.
  public var user: String
  /// Where to connect to if the destination does not resolve.
  public var address: String?
  /// `nil` leaves it to the operator's configuration.
  public var port: Int?
  /// Whether sshd may still listen on 22 alone, because the system that opens `port` is yet to come.
  public var triesStandardPort = false
  /// As ProxyJump takes it; `nil` leaves it to the operator's configuration.
  public var jump: String?
  /// The names under which its host key may be pinned, in order.
  public var aliases: [String]
  /// Files of the node whose contents no message may show.
  public var secretPaths: [String] = []

  /// Describes a node.
  public init(node: String, destination: String, user: String) {
    self.node = node
    self.destination = destination
    self.user = user
    aliases = [destination]
  }

  /// The command with which an operator logs in.
  public var login: String {
    let options: [String?] = [jump.map { " -J \($0)" }, port.map { " -p \($0)" }]
    return "ssh\(options.compactMap(\.self).joined()) \(user)@\(destination)"
  }

  /// Tells its sshd from others.
  var server: String { "\(destination):\(port ?? 22)" }

  /// The destination where a colon would end it.
  var bracketed: String { destination.contains(":") ? "[\(destination)]" : destination }

  /// Whether commands need sudo(8).
  var needsSudo: Bool { user != "root" }
}
