internal import FleetModel

/// The keys of a node's `disk` that names a disko file of the user's. The disk guard and the plan know what disko
/// evaluates, and the profile can add to that.
enum DiskoFileKeys {
  static let schema: ObjectSchema = .init(
    "a disko file", keys: [file, firmware, generations, wipes, keyFiles])

  static let file: Key<String> = .init(
    "file", type: Grammar.relativePath, isRequired: true,
    summary: "Module that sets `disko.devices`, in the fleet's directory.", example: "disks/storage.nix")

  static let firmware: Key<DiskRequest.Firmware> = DiskKeys.firmware

  static let generations: DefaultedKey<Int> = DiskKeys.generations

  static let wipes: Field = .init(
    "wipes", type: .map(key: Grammar.name, value: .object(WipedDiskKeys.schema)),
    summary: """
      Disks that the file partitions, by disko's names. The installer refuses any that differs. In a fleet with \
      `flake`, write it without `file`.
      """,
    example: "{main: {device: /dev/disk/by-id/virtio-node01, size: 100GiB}}")

  static let keyFiles: Field = .init(
    "key-files", type: .map(key: keyFilePath, value: .object(KeyFileKeys.schema)),
    summary: """
      LUKS or ZFS keys that the file reads, by their paths on the installer. They do not reach the \
      installed system.
      """,
    effect: .nixos(instead: "remove it"), example: "{/tmp/disk.key: {secret: disk-passphrase}}")

  /// nixos-anywhere and disko put the path into shell commands without quotes.
  private static let keyFilePath: ScalarType = .init(
    "an absolute path of letters, digits, `.`, `_` and `-`, such as /tmp/disk.key",
    pattern: "^/[A-Za-z0-9_./-]+$", isUnique: true
  ) { text in
    Grammar.path.accepts(text) && text.allSatisfy { $0.isLetter || $0.isNumber || "._-/".contains($0) }
  }
}
