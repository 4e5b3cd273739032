/// The disks on which the switch to a NixOS system has to install GRUB for BIOS.
public struct BootDisks: Hashable, Sendable {
  public let available: [String]
  /// The disks that the machine lacks, and on which that installation would therefore fail.
  public let missing: [String]

  /// Reads the output of `describe_boot_disks` in nixos-boot-loader.sh.
  init(_ answer: AnswerLines) {
    available = answer.lists["boot-disk.available"] ?? []
    missing = answer.lists["boot-disk.missing"] ?? []
  }
}
