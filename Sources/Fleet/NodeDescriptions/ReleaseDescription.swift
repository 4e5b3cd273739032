internal import Bundles

/// Who can reach a node that runs a release, and which services it has. Each release carries its own description.
public struct ReleaseDescription: Equatable, Sendable {
  /// An ssh key that can log in as a user.
  public struct Login: Equatable, Sendable {
    public let user: String
    /// The key's fingerprint, and its comment if it has one.
    public let key: String
    /// The groups of one of `access.users`, or `nil` for an account that can become root.
    public let groups: [String]?

    public init(user: String, key: String, groups: [String]? = nil) {
      self.user = user
      self.key = key
      self.groups = groups
    }

    /// What the account may do, such as `no sudo; groups www-data`.
    public var rights: String { groups.map(BundleManifest.Person.rights(ofMemberOf:)) ?? "root" }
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

  /// The logins by their fingerprints, because a key keeps its access when its comment changes.
  var grants: Grants {
    Grants(
      logins.map {
        Grants.Login(
          user: $0.user, key: String($0.key.prefix { $0 != " " }), label: $0.key, groups: $0.groups)
      })
  }
}
