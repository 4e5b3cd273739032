internal import FleetModel

/// The keys of a person in `access.users`.
enum PersonKeys {
  static let schema: ObjectSchema = .init("a user", keys: [keys, groups, uid])

  static let keys: ListKey<String> = .init(
    "keys", of: AccessKeys.publicKey, minimum: 1, isRequired: true,
    summary: "SSH public keys of this person.",
    example: "[ssh-ed25519 \(Admin.exampleKey) editor@example]")

  static let groups: ListKey<AccountName> = .init(
    "groups", of: Grammar.group, summary: "Groups to join. A missing one is created.", example: "[www-data]")

  static let uid: Key<Int> = .init(
    "uid", type: Grammar.integer(1000...59999, "a user ID from 1000 to 59999"), summary: "User ID.",
    defaultDescription: "the next free one on each node", example: "2001")
}
