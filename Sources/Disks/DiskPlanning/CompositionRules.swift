internal import Diagnostics

private func custom(_ partition: String, _ others: String = "") -> String {
  """
  disk:
    layout: custom
    device: /dev/disk/by-id/virtio-node01
    size: 100GiB
    partitions:
      ESP: {size: 512MiB, type: esp, format: vfat, mount: /boot}
      root: {size: rest, \(partition)}\(others)
  """
}

/// Rules of layouts that a profile composes.
extension Rule {
  static let severalContents = Rule(
    "DK023", "several-contents",
    finds: "A partition, volume or pool with two settings of which only one can hold.",
    why: "disko creates one thing in each place, so the other one would be missing on the node.",
    example: custom("format: ext4, group: pool, mount: /"), instead: custom("format: ext4, mount: /"))

  static let unknownContainer = Rule(
    "DK024", "unknown-container",
    finds: "A partition of an array, volume group or pool that is not listed, or one without partitions.",
    why:
      "disko accepts it and creates neither. The installation then fails at the first mount, after the wipe.",
    example: custom("group: pool"),
    instead: custom("group: pool", "\n  groups: {pool: {root: {size: 20GiB, format: ext4, mount: /}}}"))

  static let unbootable = Rule(
    "DK025", "unbootable-layout",
    finds: "A layout from which the firmware cannot load a boot loader, or the boot loader no kernel.",
    why: "The installation succeeds, and the machine does not start.",
    example: """
      disk:
        layout: custom
        device: /dev/disk/by-id/virtio-node01
        size: 100GiB
        partitions:
          root: {size: rest, format: ext4, mount: /}
      """,
    instead: custom("format: ext4, mount: /"))

  static let unreadableKey = Rule(
    "DK026", "unreadable-key-file", .warning,
    finds: "A key file of LUKS that is on no device of its own.",
    why: "The initrd cannot read the file, so it asks for a passphrase that the disk may not have.",
    example: custom("luks: {key-file: /etc/disk.key, format: ext4, mount: /}"),
    instead: custom("luks: {key-file: /dev/disk/by-partlabel/key, format: ext4, mount: /}"),
    ignoreWhen: "A module of your own puts the file into the initrd.")

  static let unmountedSwapFile = Rule(
    "DK027", "unmounted-swap-file",
    finds: "A swap file on a subvolume that is not mounted.",
    why: "NixOS activates swap files by their path, which does not exist.",
    example: custom("format: btrfs, subvolumes: {/root: {mount: /}, /swap: {swap-files: {file: 4GiB}}}"),
    instead: custom(
      "format: btrfs, subvolumes: {/root: {mount: /}, /swap: {mount: /swap, swap-files: {file: 4GiB}}}"))

  static let plainSpace = Rule(
    "DK028", "plain-swap", stopsOnlyReleases: true,
    finds:
      "An additional disk or swap space that a node's `encryption` leaves out, and that is not declared plain.",
    why: """
      Whoever gets the disk can read it, and the kernel writes keys and passwords to swap space. To keep it plain, as a \
      node that is installed already needs, write `encrypt: false`.
      """,
    example:
      "disk: {layout: zfs, encryption: {secret: disk, type: zfs}, swap: 8GiB, volumes: {root: shared}}",
    instead:
      "disk: {layout: zfs, encryption: {secret: disk, type: zfs}, swap: {size: 8GiB, encrypt: true}, volumes: {root: shared}}"
  )
}
