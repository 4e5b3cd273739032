/// Someone who logs in with keys, and has no sudo.
public struct Person: Sendable {
  public let name: Sourced<AccountName>
  /// The lines of authorized_keys.
  public let keys: [Sourced<String>]
  /// The supplementary groups, in order of name.
  public let groups: [Sourced<AccountName>]
  /// The user ID, or `nil` if the node chooses it.
  public let userID: Sourced<Int>?

  public init(
    name: Sourced<AccountName>, keys: [Sourced<String>], groups: [Sourced<AccountName>], userID: Sourced<Int>?
  ) {
    self.name = name
    self.keys = keys
    self.groups = groups
    self.userID = userID
  }

  public var groupNames: [String] { groups.map(\.value.description) }

  /// The account with its keys.
  public var login: Admin { Admin(name: name, keys: keys) }
}
