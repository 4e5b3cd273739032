public import Artifacts

/// The ports on which a node listens, and who can connect to each.
public struct PortTable: Equatable, Sendable {
  /// What makes the program behind a port stop listening.
  public enum Lifetime: String, Sendable {
    /// The program takes its address from the profile, so it stops when the port is no longer declared.
    case declaration
    /// The program may have the number in its own configuration, so it only surely stops when its service ends.
    case service
    /// The program belongs to the host, and may outlast the service.
    case host
  }

  /// A port or a range of ports.
  public struct Entry: Equatable, Sendable {
    public let ports: PortSet.Member
    public let callers: Callers
    /// The service that declares the port, or `nil` if none does.
    public let service: String?
    /// Whether a rule of the firewall keeps some callers out.
    public let isFiltered: Bool
    public let lifetime: Lifetime

    public init(
      _ ports: PortSet.Member, callers: Callers, service: String? = nil, isFiltered: Bool = false,
      lifetime: Lifetime = .declaration
    ) {
      self.ports = ports
      self.callers = callers
      self.service = service
      self.isFiltered = isFiltered
      self.lifetime = lifetime
    }
  }

  public var entries: [Entry]
  /// The TCP ports on which the host's own sshd listens, whatever a release does. Only an entry can restrict them.
  public let hostPorts: [Int]
  /// Whether the firewall also closes the ports that have no entry.
  public let closesOtherPorts: Bool

  public init(_ entries: [Entry] = [], hostPorts: [Int] = [], closesOtherPorts: Bool = false) {
    self.entries = entries
    self.hostPorts = hostPorts
    self.closesOtherPorts = closesOtherPorts
  }
}
