/// The EFI system partitions or the disks to which a NixOS system writes GRUB.
public struct BootLoaderTargets: Hashable, Sendable {
  public let available: [String]
  /// The partitions that are not mounted or the disks that are absent, on which writing GRUB would therefore fail.
  public let missing: [String]

  /// Reads the mount points that `describe_esps` in nixos-boot-loader.sh prints.
  init(efiPartitionsIn answer: AnswerLines) {
    let missingPaths = Set(answer.lists["esp.missing"] ?? [])
    available = Set(answer.lists["esp.available"] ?? []).subtracting(missingPaths).sorted()
    missing = missingPaths.sorted()
  }

  /// Reads the disks for BIOS that `describe_boot_disks` in nixos-boot-loader.sh prints.
  init(bootDisksIn answer: AnswerLines) {
    available = answer.lists["boot-disk.available"] ?? []
    missing = answer.lists["boot-disk.missing"] ?? []
  }
}
