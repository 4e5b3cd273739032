internal import Diagnostics

private func other(_ settings: String) -> String {
  "disk: {device: /dev/disk/by-id/virtio-node01, size: 100GiB, \(settings)}"
}

private let second = "disks: {second: {device: /dev/disk/by-id/virtio-node01b, size: 100GiB}}"

/// Rules of layouts that are more than one table on one disk.
extension Rule {
  static let unusedSetting = Rule(
    "DK013", "unused-disk-setting",
    finds:
      "A key that has no effect in this layout: `group`, `raid` or `encryption` where nothing uses it.",
    why: "Its author expects mirrored or encrypted data, and the layout provides neither.",
    example: other("layout: single-ext4, encryption: {secret: disk}, volumes: {root: rest}"),
    instead: other("layout: luks-lvm, encryption: {secret: disk}, volumes: {root: rest}"))

  static let wrongDiskCount = Rule(
    "DK014", "wrong-disk-count",
    finds: "Fewer disks than the RAID level or vdev needs, or a disk that nothing uses.",
    why: """
      disko accepts any number: after the wipe mdadm and zpool refuse it, or create an array that is \
      degraded from the start. An unused disk is wiped as well.
      """,
    example: other("layout: mirror, volumes: {root: rest}"),
    instead: other("layout: mirror, \(second), volumes: {root: rest}"))

  static let diskTwice = Rule(
    "DK015", "disk-twice",
    finds: "Two disks of a node with the same device or serial number.",
    why: "The second partition table replaces the first and everything created on it.",
    example: other(
      "layout: mirror, disks: {second: {device: /dev/disk/by-id/virtio-node01, size: 100GiB}}, "
        + "volumes: {root: rest}"),
    instead: other("layout: mirror, \(second), volumes: {root: rest}"))

  static let stateTooLarge = Rule(
    "DK016", "state-too-large",
    finds: "Services whose `state` sizes together exceed the volume that holds /var/lib.",
    why: "The first service to fill the volume takes the space from the others.",
    example: "state: {data: 500GiB}  # in a service, with a data volume of 20GiB",
    instead: "state: {data: 10GiB}  # or a larger volume")

  static let unusablePassphrase = Rule(
    "DK017", "unusable-passphrase",
    finds: "LUKS with a passphrase that is missing, undeclared, or made of raw bytes.",
    why: """
      Without a passphrase disko asks for one, so an unattended installation hangs after the wipe. Raw bytes \
      cannot be typed at the console when the machine boots.
      """,
    example: other("layout: luks-lvm, volumes: {root: rest}"),
    instead: other("layout: luks-lvm, encryption: {secret: disk}, volumes: {root: rest}"))

  static let impossibleHibernation = Rule(
    "DK018", "impossible-hibernation",
    finds: "Hibernation with ZFS, or with swap that is smaller than memory or encrypted with a random key.",
    why: """
      Memory that does not fit is not saved, the random key is gone at resume, and a ZFS pool that changed \
      during hibernation gets corrupted.
      """,
    example: other("layout: lvm, swap: {size: 8GiB, hibernate: true, encrypt: true}, volumes: {root: rest}"),
    instead: other("layout: lvm, swap: {size: 8GiB, hibernate: true}, volumes: {root: rest}"))

  static let reservedName = Rule(
    "DK019", "reserved-disk-name",
    finds: "A group, volume or disk whose name is reserved by LVM, ZFS or the kernel.",
    why: """
      vgcreate refuses a group whose directory in /dev already exists, and zpool refuses a name that reads \
      like a vdev. Both fail after the disk is wiped.
      """,
    example: other("layout: zfs, group: mirror, volumes: {root: shared}"),
    instead: other("layout: zfs, group: pool, volumes: {root: shared}"))

  static let wrongSizeWord = Rule(
    "DK020", "wrong-size-word",
    finds:
      "`shared` where volumes have their own space, `rest` where they share a pool, or a size in btrfs.",
    why: """
      In btrfs and ZFS every volume can use the whole pool. A size in btrfs would promise space that is \
      not reserved; in ZFS it is a quota.
      """,
    example: other("layout: btrfs, volumes: {root: 20GiB, data: rest}"),
    instead: other("layout: btrfs, volumes: {root: shared, data: shared}"))

  static let fileSystemTooSmall = Rule(
    "DK021", "file-system-too-small",
    finds: "A volume smaller than its file system's minimum: 300MiB for xfs, 109MiB for btrfs.",
    why: "mkfs fails after the disk is wiped.",
    example: other("layout: lvm, volumes: {root: rest, log: {size: 200MiB, format: xfs}}"),
    instead: other("layout: lvm, volumes: {root: rest, log: {size: 200MiB, format: ext4}}"))

  static let unknownMountOption = Rule(
    "DK022", "unknown-mount-option",
    finds: "A mount option that the volume's file system does not support.",
    why: "disko and NixOS pass it on unchanged. The kernel refuses the mount, and the node does not boot.",
    example: other("layout: lvm, volumes: {root: {size: rest, options: [compress=zstd]}}"),
    instead: other("layout: lvm, volumes: {root: {size: rest, format: btrfs, options: [compress=zstd]}}"))

  static let unusableSystemMount = Rule(
    "DK029", "unusable-system-mount",
    finds:
      "`noexec` on the volume with a node's programs, `ro` on that with its state, or on Debian a volume for /etc.",
    why: "The installation succeeds, but the node does not boot or its services do not start.",
    example: other("layout: lvm, volumes: {root: {size: rest, options: [noexec]}}"),
    instead: other("layout: lvm, volumes: {root: {size: rest, options: [nodev]}}"))
}
