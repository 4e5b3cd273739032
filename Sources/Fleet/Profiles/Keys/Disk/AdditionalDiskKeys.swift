internal import FleetModel

/// The keys of a disk in `disk.disks`.
enum AdditionalDiskKeys {
  static let schema: ObjectSchema = .init(
    "a further disk",
    keys: [device, serial, size, volumes, encrypt, keep, label, partitions] + DiskContentKeys.all)

  static let device: Key<TargetPath> = .init(
    "device", type: Grammar.device.parsed(by: TargetPath.init), isRequired: true, unless: ["serial"],
    summary: "Device path in /dev/disk/by-id; on Debian, `serial` alone is enough.",
    example: "/dev/disk/by-id/virtio-node01-b")

  static let serial: Key<String> = .init(
    "serial", type: Grammar.fileName, summary: "Serial number that the disk must have.",
    example: "S64ANS0T123457")

  static let size: Key<ByteCount> = DiskKeys.size

  static let volumes: Field = .init(
    "volumes", type: VolumeKeys.byName,
    summary: "The disk's own volumes, by name. Without any, the disk is part of the layout.",
    example: "{backup: rest}")

  static let encrypt: Key<Bool> = .init(
    "encrypt", type: Grammar.boolean,
    summary: """
      Whether the passphrase of `encryption` also protects this disk's volumes. Beside `encryption`, a disk with \
      volumes or a format of its own must say so.
      """,
    example: "true")

  static let keep: DefaultedKey<Bool> = .init(
    "keep", type: Grammar.boolean,
    summary: """
      Whether an installation formats the disk only while it is blank. The disk needs volumes or a format \
      of its own.
      """,
    default: "false", example: "true")

  static let label: Key<String> = DiskKeys.label

  static let partitions: Field = .init(
    "partitions", type: PartitionKeys.byName, summary: "With layout custom, the disk's partitions, in order.",
    example: "{data: {size: rest, pool: tank}}")
}
