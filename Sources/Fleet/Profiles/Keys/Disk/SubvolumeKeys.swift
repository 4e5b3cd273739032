internal import FleetModel

/// The keys of a subvolume in the `subvolumes` of a btrfs.
enum SubvolumeKeys {
  static let schema: ObjectSchema = .init("a subvolume", keys: [mount, options, swapFiles])

  static let mount: Key<String> = .init(
    "mount", type: Grammar.mountPath, summary: "Mount point.", defaultDescription: "not mounted by itself",
    example: "/home")

  static let options: ListKey<String> = VolumeKeys.options

  static let swapFiles: Field = .init(
    "swap-files", type: .map(key: Grammar.swapFile, value: .scalar(Grammar.space)),
    summary: "Swap files in it.", example: "{swapfile: 4GiB}")
}
