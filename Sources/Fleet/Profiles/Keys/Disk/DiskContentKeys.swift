internal import FleetModel

/// The keys that say what a disk, a partition, an array, a volume or an opened LUKS device holds.
enum DiskContentKeys {
  static let all: [any KeyDeclaration] = insideLUKS + [luks]

  /// The keys of an opened LUKS device. `luks` is not among them, because its schema is made of them.
  static let insideLUKS: [any KeyDeclaration] = [
    format, mount, options, mkfs, subvolumes, swapFiles, raid, devices, swap, array, group, pool,
  ]

  static let format: Key<String> = .init(
    "format", type: Grammar.choice(["ext4", "xfs", "btrfs", "vfat", "f2fs"]), summary: "File system on it.",
    example: "ext4")

  static let mount: Key<String> = .init(
    "mount", type: Grammar.mountPath, summary: "Mount point of the file system.",
    defaultDescription: "not mounted", effect: .fileSystem, example: "/srv")

  static let options: ListKey<String> = VolumeKeys.options.with(.fileSystem)

  static let mkfs: ListKey<String> = .init(
    "mkfs", of: Grammar.toolArgument.asArgument, minimum: 1, summary: "Arguments of mkfs.",
    effect: .fileSystem, example: "[-m, \"1\"]")

  static let subvolumes: Field = .init(
    "subvolumes", type: .map(key: Grammar.subvolume, value: .object(SubvolumeKeys.schema)),
    summary: "Subvolumes of btrfs.", effect: .btrfs, example: "{/root: {mount: /}, /home: {mount: /home}}")

  static let swapFiles: Field = .init(
    "swap-files", type: .map(key: Grammar.swapFile, value: .scalar(Grammar.space)),
    summary: "Swap files of btrfs, below its mount point.", effect: .btrfs, example: "{swapfile: 4GiB}")

  static let raid: Key<DiskRequest.Redundancy> = .init(
    "raid",
    type: Grammar.choice(["raid0", "raid1", "raid10"]).parsed(by: DiskRequest.Redundancy.init(rawValue:)),
    summary: "Profile of the data of a btrfs over several devices.", effect: .btrfs, example: "raid1")

  static let devices: ListKey<String> = .init(
    "devices", of: Grammar.device, minimum: 1, summary: "Further devices of a btrfs.", effect: .btrfs,
    example: "[/dev/mapper/second]")

  static let swap: Field = .init(
    "swap", type: .either(.scalar(Grammar.boolean), .object(SwapContentKeys.schema)),
    summary: "Swap space on it.", example: "true")

  static let array: Key<String> = .init(
    "array", type: Grammar.name.scalarType, summary: "Array that it is a member of.", example: "system")

  static let group: Key<String> = .init(
    "group", type: Grammar.name.scalarType, summary: "Volume group that it is a physical volume of.",
    example: "vg0")

  static let pool: Key<String> = .init(
    "pool", type: Grammar.name.scalarType, summary: "ZFS pool that it is a device of.", example: "tank")

  static let luks: Field = .init(
    "luks", type: .object(LUKSKeys.schema), summary: "Encrypts it, and holds what the keys below it say.",
    example: "{secret: disk-passphrase, format: ext4, mount: /}")
}
