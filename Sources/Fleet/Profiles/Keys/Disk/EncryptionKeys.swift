internal import FleetModel

/// The keys of `disk.encryption`.
enum EncryptionKeys {
  static let schema: ObjectSchema = .init("disk encryption", keys: [secret, type])

  static let secret: Key<Name> = .init(
    "secret", type: Grammar.name, isRequired: true, summary: "Secret from fleet.yaml that unlocks the disk.",
    example: "disk-passphrase")

  static let type: DefaultedKey<DiskRequest.Cipher> = .init(
    "type", type: Grammar.cases(), summary: "LUKS below any layout, or the encryption of ZFS itself.",
    default: "luks", origin: "encryption.type", example: "zfs"
  ).withDefaultInWords()
}
