internal import FleetModel

/// The keys of `access.password-hash` where it names a secret.
enum PasswordSecretKeys {
  static let schema: ObjectSchema = .init(
    "a secret for the console", keys: [secret])

  static let secret: Key<Name> = .init(
    "secret", type: Grammar.name, isRequired: true,
    summary: """
      Secret from fleet.yaml: a `given` one has the hash. Without NixOS, a `password` is the password \
      itself.
      """,
    example: "console")
}
