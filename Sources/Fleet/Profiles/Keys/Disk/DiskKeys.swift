internal import FleetModel

/// The keys of a node's `disk` with a ready-made or a custom layout.
enum DiskKeys {
  static let schema: ObjectSchema = .init(
    "a disk",
    keys: [
      layout, device, serial, size, firmware, boot, generations, generationSize, group, raid, encryption,
      unlock, swap, tmpfs, mayLose, disks, volumes, label, partitions, arrays, groups, pools,
    ])

  static let layout: Key<DiskRequest.Layout> = .init(
    "layout", type: Grammar.cases(), isRequired: true,
    summary: """
      What the `volumes`, such as `{root: rest}`, become: partitions (single-ext4), logical volumes (lvm, \
      or encrypted with luks-lvm), subvolumes (btrfs), datasets (zfs), or logical volumes on a RAID with \
      the other `disks` (mirror). The layout custom takes `partitions` instead.
      """,
    example: "lvm")

  static let device: Key<TargetPath> = .init(
    "device", type: Grammar.device.parsed(by: TargetPath.init), isRequired: true, unless: ["serial"],
    summary: "Device path in /dev/disk/by-id; on Debian, `serial` alone is enough.",
    example: "/dev/disk/by-id/virtio-node01")

  static let serial: Key<String> = .init(
    "serial", type: Grammar.fileName, summary: "Serial number that the disk must have.",
    example: "S64ANS0T123456")

  static let size: Key<ByteCount> = .init(
    "size", type: Grammar.space, isRequired: true,
    summary: "Capacity of the disk. `960GB` is 960,000,000,000 bytes, as on its label; `960G` is 960GiB.",
    example: "100GiB")

  static let firmware: Key<DiskRequest.Firmware> = .init(
    "firmware", type: Grammar.cases(),
    summary: """
      Firmware that the machine boots with. With `none`, kernel and initrd come from the network or the \
      hypervisor.
      """,
    defaultDescription: "`uefi`; with layout custom what the partitions are for", example: "bios")

  static let boot: DefaultedKey<ByteCount> = .init(
    "boot", type: Grammar.space, summary: "Size of the boot partition.", default: "512MiB",
    origin: "disk.boot", example: "1GiB")

  static let generations: DefaultedKey<Int> = .init(
    "generations", type: Grammar.integer(1...100, "a number from 1 to 100"),
    summary:
      "Number of system generations to keep bootable. Each has a kernel and initrd on the boot partition.",
    default: "5", origin: "disk.generations", effect: .nixos(instead: "remove it"), example: "10")

  static let generationSize: DefaultedKey<ByteCount> = .init(
    "generation-size", type: Grammar.space, summary: "Size of one generation's kernel and initrd.",
    default: "64MiB", origin: "disk.generation-size", effect: .fact, example: "128MiB")

  static let group: DefaultedKey<Name> = .init(
    "group", type: Grammar.name, summary: "Name of the LVM volume group or ZFS pool.", default: "pool",
    origin: "disk.group", example: "vg0")

  static let raid: Key<DiskRequest.Redundancy> = .init(
    "raid", type: Grammar.cases(),
    summary: "RAID level for several disks: an mdraid level, a ZFS vdev type or a btrfs profile.",
    defaultDescription: "`raid1` with layout mirror", example: "raid10")

  static let encryption: Field = .init(
    "encryption", type: .object(EncryptionKeys.schema),
    summary:
      "Encrypts everything but the boot partition. An additional disk with volumes of its own needs `encrypt`.",
    example: "{secret: disk-passphrase}")

  static let unlock: Field = .init(
    "unlock", type: .object(UnlockKeys.schema),
    summary: "How an encrypted disk is unlocked without its console, on NixOS.",
    effect: .nixos(instead: "remove it, and type the passphrase at the console"),
    example: "{ways: [tpm, ssh]}")

  static let swap: Field = .init(
    "swap", type: .either(.scalar(Grammar.space), .object(SwapKeys.schema)), summary: "Swap space.",
    example: "8GiB")

  static let tmpfs: Field = .init(
    "tmpfs",
    type: .map(key: Grammar.mountPoint, value: .either(.scalar(Grammar.space), .object(TmpfsKeys.schema))),
    summary: "File systems in memory, by mount point. `/` among them starts empty at every boot.",
    example: "{/tmp: 2GiB}")

  static let mayLose: ListKey<TargetPath> = .init(
    "may-lose", of: Grammar.directoryPath,
    summary:
      "Directories in memory that the node may lose at each start, or that a module from a flake input keeps.",
    effect: .fact, example: "[/var/lib/imagegen]")

  static let disks: Field = .init(
    "disks", type: .map(key: Grammar.name, value: .object(AdditionalDiskKeys.schema)),
    summary: """
      Additional disks, by name. Each is part of the layout unless it has volumes, partitions or a format \
      of its own.
      """,
    example: "{second: {device: /dev/disk/by-id/virtio-node01-b, size: 100GiB}}")

  static let volumes: Field = .init(
    "volumes", type: VolumeKeys.byName, summary: "Volumes, by name.", example: "{root: 80GiB, data: rest}")

  static let label: Key<String> = .init(
    "label", type: Grammar.diskLabel, summary: "Name of the disk in its partitions' labels.",
    defaultDescription: "`main` for the first disk, else the disk's name", example: "system")

  static let partitions: Field = .init(
    "partitions", type: PartitionKeys.byName,
    summary: "With layout custom, the first disk's partitions, in order.",
    example:
      "{ESP: {size: 512MiB, type: esp, format: vfat, mount: /boot}, root: {size: rest, format: ext4, mount: /}}"
  )

  static let arrays: Field = .init(
    "arrays", type: .map(key: Grammar.name, value: .object(ArrayKeys.schema)),
    summary: "With layout custom, mdraid arrays. Their members have `array: NAME`.",
    example: "{system: {level: raid1, format: ext4, mount: /}}")

  static let groups: Field = .init(
    "groups",
    type: .map(key: Grammar.name, value: .map(key: Grammar.name, value: .object(LogicalVolumeKeys.schema))),
    summary: "With layout custom, LVM volume groups with their volumes. Physical volumes have `group: NAME`.",
    example: "{vg0: {root: {size: 80GiB, format: ext4, mount: /}}}")

  static let pools: Field = .init(
    "pools", type: .map(key: Grammar.name, value: .object(PoolKeys.schema)),
    summary: "With layout custom, ZFS pools. Their devices have `pool: NAME`.",
    example: "{tank: {raid: mirror, datasets: {root: {mount: /}}}}")
}
