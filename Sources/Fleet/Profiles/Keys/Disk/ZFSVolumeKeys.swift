internal import FleetModel

/// The keys of a block device in a ZFS pool's `volumes`.
enum ZFSVolumeKeys {
  static let schema: ObjectSchema = .init(
    "a volume of ZFS", keys: [size, properties] + DiskContentKeys.all)

  static let size: Key<ByteCount> = .init(
    "size", type: Grammar.space, isRequired: true, summary: "Size of the volume.", example: "10GiB")

  static let properties: Field = .init(
    "properties", type: DatasetKeys.propertyMap, summary: "Properties of the volume (zfsprops(7)).",
    example: "{compression: zle}")
}
