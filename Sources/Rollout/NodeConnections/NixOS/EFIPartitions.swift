/// The EFI system partitions to which a NixOS system writes GRUB, by mount point.
public struct EFIPartitions: Hashable, Sendable {
  public let available: [String]
  /// The partitions that are not mounted, and on which the update of GRUB would therefore fail.
  public let missing: [String]

  /// Reads the output of `describe_esps` in nixos-boot-loader.sh.
  init(_ answer: AnswerLines) {
    let missingPaths = Set(answer.lists["esp.missing"] ?? [])
    available = Set(answer.lists["esp.available"] ?? []).subtracting(missingPaths).sorted()
    missing = missingPaths.sorted()
  }
}
