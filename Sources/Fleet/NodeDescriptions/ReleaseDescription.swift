/// Who can reach a node that runs a release, and which services it has. Each release carries its own description.
public struct ReleaseDescription: Equatable, Sendable {
  /// An ssh key that can log in as a user.
  public struct Login: Equatable, Sendable, CustomStringConvertible {
    public let user: String
    /// The key's fingerprint, and its comment if it has one.
    public let key: String

    public init(user: String, key: String) {
      self.user = user
      self.key = key
    }

    public var description: String { "\(user): \(key)" }

    /// What makes two logins the same. A key keeps its access when its comment changes.
    var identity: String { "\(user) \(key.prefix { $0 != " " })" }
  }

  /// The file's name in a node's directory of the flake.
  public static let fileName: String = "release.json"
  /// The file's path on a node, relative to the root.
  public static let path: String = "etc/imagegen/" + fileName

  public let ports: PortTable
  public let logins: [Login]
  public let services: [String]

  public init(ports: PortTable = PortTable(), logins: [Login] = [], services: [String] = []) {
    self.ports = ports
    self.logins = logins
    self.services = services
  }
}
