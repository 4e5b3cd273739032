internal import FleetModel

/// The keys of a logical volume of a volume group in `disk.groups`.
enum LogicalVolumeKeys {
  static let schema: ObjectSchema = .init(
    "a logical volume", keys: [size, type, thinPool] + DiskContentKeys.all)

  static let size: Key<DiskRequest.Volume.Size> = .init(
    "size", type: Grammar.volumeSize.parsed(by: Grammar.parsePartitionSize), isRequired: true,
    summary: "A size or rest.", example: "80GiB")

  static let type: Key<DiskComposition.LogicalVolume.Kind> = .init(
    "type", type: Grammar.cases(), summary: "Type, as of lvcreate.", defaultDescription: "linear",
    example: "thin-pool")

  static let thinPool: Key<Name> = .init(
    "thin-pool", type: Grammar.name, summary: "Thin pool that it takes its space from as it fills.",
    example: "thin")
}
