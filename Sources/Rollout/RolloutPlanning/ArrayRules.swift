public import Diagnostics

/// What is said of the arrays of running nodes, and of new disks for them.
public enum ArrayRules {
  public static let degraded = Rule(
    "RO110", "degraded-array",
    finds: "An mdraid array that lacks a member.",
    why: "The node may lose its data with the next disk that fails.",
    example: "[2/1] [U_] in /proc/mdstat",
    instead: "imagegen disk replace node01 /dev/sdb  # once the new disk is in")

  public static let notReady = Rule(
    "RO111", "array-not-ready", .warning,
    finds: "An mdraid array that is being rebuilt, or that the kernel has not started.",
    why: "The array protects nothing yet.",
    example: "[2/1] [U_] and recovery = 12.5% in /proc/mdstat",
    instead: "[2/2] [UU], which the kernel reaches by itself")

  public static let unfitDisk = Rule(
    "RO112", "disk-refused",
    finds: "A disk for `disk replace` that is missing, in use, another node's, too small or not empty.",
    why: "The command would destroy data, or the array would refuse the disk. Nothing was written.",
    example: "imagegen disk replace node01 /dev/sda  # the good disk",
    instead: "imagegen disk replace node01 /dev/sdb")

  public static let notReplaceable = Rule(
    "RO113", "nothing-to-replace",
    finds:
      "A node for `disk replace` that has lost no disk, or whose system or layout the command cannot repair.",
    why: "The command restores mdraid members and boot partitions of a Debian that imagegen has installed.",
    example: "disk: {layout: btrfs, raid: raid1, …}",
    instead: "btrfs replace start 2 /dev/sdb2 /  # on the node")

  public static let unfinished = Rule(
    "RO114", "replacement-unfinished",
    finds: "A step of `disk replace` that has failed on the node.",
    why: "The node may not boot from the new disk. The same command goes on where it has stopped.",
    example: "grub-install: error: cannot write to `/dev/sdb': Input/output error",
    instead: "imagegen disk replace node01 /dev/sdc  # another disk")

  public static let staleProfile = Rule(
    "RO115", "profile-names-lost-disk", .warning,
    finds: "A profile with the device, serial number or size of a disk that was replaced.",
    why: "The next installation would refuse the machine. Rollouts do not depend on it.",
    example: "disk: {device: /dev/disk/by-id/ata-OLD, serial: OLD, size: 960GB, …}",
    instead: "disk: {device: /dev/disk/by-id/ata-NEW, serial: NEW, size: 960GB, …}")

  public static let missingDisk = Rule(
    "RO116", "missing-data-disk",
    finds: "A file system of a data disk that is not mounted.",
    why: "The node runs without the services that use it, and cannot start them in a new release.",
    example: "node01 has not mounted its data disk at /srv/backup",
    instead: "systemctl start /srv/backup  # on the node, once the disk is back")

  /// All of them, in order of code.
  public static let all = [
    degraded, notReady, unfitDisk, notReplaceable, unfinished, staleProfile, missingDisk,
  ]
}
