public import Diagnostics

/// Every rule of disk layouts, in order of code.
public enum DiskRules {
  /// The catalogue.
  public static let all: [Rule] = [
    .noRootVolume, .twoRests, .diskTooSmall, .duplicateMountPoint, .duplicateVolume, .badMountPoint,
    .unknownFormat, .bootTooSmall, .deviceNotByID, .unusableSize, .hyphenInVolumeName,
    .longPartitionName, .unusedSetting, .wrongDiskCount, .diskTwice, .stateTooLarge, .unusablePassphrase,
    .impossibleHibernation, .reservedName, .wrongSizeWord, .fileSystemTooSmall, .unknownMountOption,
    .severalContents, .unknownContainer, .unbootable, .unreadableKey, .unmountedSwapFile, .plainSpace,
    .unusableSystemMount, .unkeepableDisk, .deviceTwice, .deviceOutsidePlan, .unusableKeyFile,
  ]
}

private func disk(_ settings: String, layout: String = "lvm") -> String {
  "disk: {layout: \(layout), device: /dev/disk/by-id/virtio-node01, size: 100GiB, \(settings)}"
}

extension Rule {
  static let noRootVolume = Rule(
    "DK001", "no-root-volume",
    finds: "A layout without a volume for `/`.",
    why: "disko wipes and partitions the disk first; only then does the installation fail.",
    example: disk("volumes: {data: rest}"), instead: disk("volumes: {root: 80GiB, data: rest}"))

  static let twoRests = Rule(
    "DK002", "two-rests",
    finds: "Two volumes that both take the rest of the disk.",
    why: """
      disko accepts it and sgdisk exits with 0, but the second volume gets less than 1 MiB. That only shows \
      when its file system is created, after the disk is wiped.
      """,
    example: disk("volumes: {root: rest, data: rest}"),
    instead: disk("volumes: {root: 80GiB, data: rest}"))

  static let diskTooSmall = Rule(
    "DK003", "disk-too-small",
    finds: """
      Partitions and volumes that do not fit on the disk, including partition \
      table, alignment and LVM metadata.
      """,
    why:
      "Neither disko nor NixOS knows the disk's capacity: sgdisk or lvcreate fails after the disk is wiped.",
    example: disk("volumes: {root: 100GiB, data: rest}"),
    instead: disk("volumes: {root: 80GiB, data: rest}"))

  static let duplicateMountPoint = Rule(
    "DK004", "duplicate-mount-point",
    finds: "Two volumes with the same mount point.",
    why: "The volume that is mounted last hides the other one and its data.",
    example: disk("volumes: {root: 80GiB, data: {size: rest, mount: /}}"),
    instead: disk("volumes: {root: 80GiB, data: {size: rest, mount: /var/lib}}"))

  static let duplicateVolume = Rule(
    "DK005", "duplicate-volume",
    finds: "A volume with the name of another volume, of the swap space or of a boot partition.",
    why: "The name becomes the device /dev/GROUP/NAME or the partition's label, so it must be unique.",
    example: disk("swap: 4GiB, volumes: {root: 80GiB, swap: 4GiB}"),
    instead: disk("swap: 4GiB, volumes: {root: 80GiB}"))

  static let badMountPoint = Rule(
    "DK006", "bad-mount-point",
    finds: "A mount point that is not a normalised absolute path, or that the system uses itself.",
    why: """
      disko passes `/x/../..` on unchanged. /proc, /sys, /dev and /run are mounted over at boot, and \
      /boot belongs to the boot partition.
      """,
    example: disk("volumes: {root: 80GiB, data: {size: rest, mount: var/lib}}"),
    instead: disk("volumes: {root: 80GiB, data: {size: rest, mount: /var/lib}}"))

  static let unknownFormat = Rule(
    "DK007", "unknown-format",
    finds: "A file system other than ext4, xfs or btrfs, or one that does not match the pool.",
    why: "disko accepts any word and runs `mkfs.WORD`, which fails after the disk is wiped.",
    example: disk("volumes: {root: {size: rest, format: zfs}}"),
    instead: disk("volumes: {root: {size: rest, format: ext4}}"))

  static let bootTooSmall = Rule(
    "DK008", "boot-too-small",
    finds: "A boot partition too small for the kernels and initrds of all kept generations.",
    why: """
      The boot loader writes the new kernel and initrd before it deletes the oldest. If the partition is \
      too small, an update stops halfway, and so does a rollback. Plan `generations` × `generation-size`, \
      plus one generation for the update.
      """,
    example: disk("boot: 256MiB, generations: 10, volumes: {root: rest}"),
    instead: disk("boot: 1GiB, generations: 10, volumes: {root: rest}"))

  static let deviceNotByID = Rule(
    "DK009", "device-not-by-id", .warning,
    finds: "A disk named by detection order, such as /dev/sda.",
    why: "The order can change between boots, so the installation may wipe the wrong disk.",
    example: "disk: {layout: lvm, device: /dev/sda, size: 100GiB, volumes: {root: rest}}",
    instead: disk("volumes: {root: rest}"),
    ignoreWhen: "The machine has one disk and never gets another, such as a disposable virtual machine.")

  static let unusableSize = Rule(
    "DK010", "unusable-size",
    finds: "A size of 0, or one that is not a multiple of 1MiB (partitions) or 4MiB (logical volumes).",
    why: "sgdisk and LVM round such sizes, so the disk would differ from the checked layout.",
    example: disk("volumes: {root: 81919MiB, data: rest}"),
    instead: disk("volumes: {root: 80GiB, data: rest}"))

  static let hyphenInVolumeName = Rule(
    "DK011", "hyphen-in-volume-name",
    finds: "A volume group or logical volume with a hyphen in its name.",
    why: """
      device-mapper doubles hyphens in names (/dev/mapper/pool-my--data), but disko splits the name at a \
      single hyphen when it wipes the disk. A second installation still finds the old volumes.
      """,
    example: disk("volumes: {root: 80GiB, my-data: rest}"),
    instead: disk("volumes: {root: 80GiB, data: rest}"))

  static let longPartitionName = Rule(
    "DK012", "long-partition-name",
    finds: "A partition whose label, such as `disk-main-` plus its name, exceeds 36 characters.",
    why:
      "sgdisk truncates the label, so the link in /dev/disk/by-partlabel that the node mounts never appears.",
    example: disk("volumes: {root: 80GiB, a-name-of-twenty-eight-chars: 1GiB}", layout: "single-ext4"),
    instead: disk("volumes: {root: 80GiB, archive: 1GiB}", layout: "single-ext4"))
}
