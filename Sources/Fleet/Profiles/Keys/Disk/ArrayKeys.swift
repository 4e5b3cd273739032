internal import FleetModel

/// The keys of an mdraid array in `disk.arrays`.
enum ArrayKeys {
  static let schema: ObjectSchema = .init(
    "an array", keys: [level, metadata, mdadm, partitions] + DiskContentKeys.all)

  static let level: Key<DiskRequest.Redundancy> = .init(
    "level",
    type: Grammar.choice(["raid0", "raid1", "raid5", "raid6", "raid10"]).parsed(
      by: DiskRequest.Redundancy.init(rawValue:)),
    isRequired: true, summary: "RAID level.", example: "raid1")

  static let metadata: Key<String> = .init(
    "metadata", type: Grammar.choice(["1.0", "1.1", "1.2"]),
    summary: "Format of the superblock. Firmware reads an ESP only with 1.0.",
    defaultDescription: "mdadm's own, 1.2", example: "\"1.0\"")

  static let mdadm: ListKey<String> = .init(
    "mdadm", of: Grammar.toolArgument.asArgument, minimum: 1, summary: "Arguments of mdadm --create.",
    example: "[--assume-clean]")

  static let partitions: Field = .init(
    "partitions", type: PartitionKeys.byName, summary: "Partitions on the array, instead of one content.",
    example: "{root: {size: rest, format: ext4, mount: /}}")
}
