/// Who can log in to a node with which key, and what they may do there.
public struct Grants {
  /// One key of one account.
  public struct Login {
    let user: String
    /// What identifies the key.
    let key: String
    /// The key's fingerprint and comment.
    let label: String
    /// The groups of one of `access.users`, or `nil` for an account that can become root.
    let groups: [String]?

    public init(user: String, key: String, label: String, groups: [String]?) {
      self.user = user
      self.key = key
      self.label = label
      self.groups = groups
    }

    /// The account and the key, followed by the rights of a person who has no sudo.
    public var text: String {
      "\(user): \(label)" + (groups.map { " (\(BundleManifest.Person.rights(ofMemberOf: $0)))" } ?? "")
    }
  }

  private let logins: [Login]

  public init(_ logins: [Login]) { self.logins = logins }

  /// Returns each key, sudo right and group that these grants have and others lack, in the form `USER: WHAT`.
  public func gains(over other: Grants) -> [String] {
    var gains: [String] = []
    for login in logins {
      let former = other.logins.filter { $0.user == login.user }
      if !former.contains(where: { $0.key == login.key }) { gains.append(login.text) }
      // The line for the key of a new account already names its rights.
      guard let formerLogin = former.first, let formerGroups = formerLogin.groups else { continue }
      let rights = login.groups.map { groups in
        groups.filter { !formerGroups.contains($0) }.map(Self.describe(group:))
      }
      for right in rights ?? ["sudo"] where !gains.contains("\(login.user): \(right)") {
        gains.append("\(login.user): \(right)")
      }
    }
    return gains
  }

  private static func describe(group: String) -> String {
    "the group " + group
      + (BundleManifest.Person.rootGroups.contains(group) ? ", which amounts to being an admin" : "")
  }
}

extension BundleManifest {
  public var grants: Grants { Grants(host.logins.map { grant(for: $0) }) }

  /// Returns one of its keys with the rights of the account.
  public func grant(for login: Login) -> Grants.Login {
    Grants.Login(
      user: login.user, key: login.key, label: login.label,
      groups: baseline.people.first { $0.name == login.user }?.groups)
  }
}
