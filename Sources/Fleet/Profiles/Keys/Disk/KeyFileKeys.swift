internal import FleetModel

/// The keys of a file in a disko file's `key-files`.
enum KeyFileKeys {
  static let schema: ObjectSchema = .init("a key file", keys: [secret])

  static let secret: Key<Name> = .init(
    "secret", type: Grammar.name, isRequired: true, summary: "Secret from fleet.yaml that the file contains.",
    example: "disk-passphrase")
}
