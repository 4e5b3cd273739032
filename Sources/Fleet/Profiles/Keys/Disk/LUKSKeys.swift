internal import FleetModel

/// The keys of `luks` in a custom layout.
enum LUKSKeys {
  static let schema: ObjectSchema = .init(
    "an encrypted device",
    keys: [secret, name, keyFile, moreSecrets, discard, cryptsetup] + DiskContentKeys.insideLUKS)

  static let secret: Key<Name> = .init(
    "secret", type: Grammar.name, summary: "Secret from fleet.yaml that unlocks it.",
    example: "disk-passphrase")

  static let name: Key<String> = .init(
    "name", type: Grammar.diskLabel, summary: "Name of the opened device in /dev/mapper.",
    defaultDescription: "`crypt-` and the name of the partition", example: "crypted")

  static let keyFile: Key<String> = .init(
    "key-file", type: Grammar.device,
    summary: "File or device with the key, which both the installer and the initrd find there.",
    example: "/dev/disk/by-partlabel/key")

  static let moreSecrets: ListKey<Name> = .init(
    "more-secrets", of: Grammar.name, minimum: 1, summary: "Further secrets that unlock it.",
    example: "[recovery]")

  static let discard: DefaultedKey<Bool> = .init(
    "discard", type: Grammar.boolean, summary: "Whether free blocks are reported to the disk.",
    default: "true", origin: "disk.discards", example: "false"
  ).withDefaultInWords()

  static let cryptsetup: ListKey<String> = .init(
    "cryptsetup", of: Grammar.toolArgument.asArgument, minimum: 1,
    summary: "Arguments of cryptsetup luksFormat.", example: "[--iter-time, \"5000\"]")
}
