internal import FleetModel

/// The keys of a volume in the `volumes` of a ready-made layout.
enum VolumeKeys {
  static let schema: ObjectSchema = .init("a volume", keys: [size, format, mount, options])

  static let size: Key<DiskRequest.Volume.Size> = .init(
    "size", type: Grammar.volumeSize.parsed(by: Grammar.parseVolumeSize), isRequired: true,
    summary: "A size, rest, or shared for btrfs and ZFS; in ZFS a size is the dataset's quota.",
    example: "80GiB")

  static let format: Key<String> = .init(
    "format", type: Grammar.choice(["ext4", "xfs", "btrfs", "f2fs", "zfs"]), summary: "File system type.",
    defaultDescription: "`btrfs` and `zfs` in layouts of that name, else `ext4`", example: "xfs")

  static let mount: Key<String> = .init(
    "mount", type: Grammar.mountPath, summary: "Mount point.",
    defaultDescription: "`/` for root, `/var/lib` for data, `/var/log` for log, else `/NAME`",
    example: "/srv/backup")

  static let options: ListKey<String> = .init(
    "options", of: Grammar.mountOption, minimum: 1, summary: "Mount options, instead of the defaults.",
    default: .described("`defaults`"), example: "[noatime]")

  /// The type of `volumes`, in which a size alone may stand for a volume.
  static let byName: SchemaType = .map(
    key: Grammar.name, value: .either(.scalar(Grammar.volumeSize), .object(schema)))
}
