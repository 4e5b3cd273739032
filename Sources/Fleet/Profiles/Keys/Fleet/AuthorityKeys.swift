internal import FleetModel

/// The keys of a certificate authority in a fleet's `authorities`.
enum AuthorityKeys {
  static let schema: ObjectSchema = .init("a certificate authority", keys: [key, days, leafDays, offline])

  static let key: DefaultedKey<Authority.Key> = .init(
    "key", type: Grammar.cases(), summary: "Key type of the CA and of its certificates.",
    default: "ecdsa-p256", origin: "authority.key", example: "ed25519")

  static let days: DefaultedKey<Int> = .init(
    "days", type: Grammar.integer(1...36500, "a number of days from 1 to 36500"),
    summary: "How long the CA certificate is valid.", default: "3650", origin: "authority.days",
    example: "1825")

  static let leafDays: DefaultedKey<Int> = .init(
    "leaf-days", type: Grammar.integer(1...3650, "a number of days from 1 to 3650"),
    summary: "How long the certificates it issues are valid.", default: "825", origin: "authority.leaf-days",
    example: "365")

  static let offline: DefaultedKey<Bool> = .init(
    "offline", type: Grammar.boolean,
    summary: """
      Keeps the CA's key out of the secret store. `imagegen secrets --ca-key` takes it when a certificate \
      is due.
      """,
    default: "false", example: "true")
}
