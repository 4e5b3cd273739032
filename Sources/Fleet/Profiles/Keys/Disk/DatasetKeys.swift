internal import FleetModel

/// The keys of a dataset in a ZFS pool's `datasets`.
enum DatasetKeys {
  static let schema: ObjectSchema = .init("a dataset", keys: sharedWithPool + [quota])

  /// The keys that a pool also has, for its root dataset.
  static let sharedWithPool: [any KeyDeclaration] = [mount, options, properties, secret, snapshots]

  static let mount: Key<String> = .init(
    "mount", type: Grammar.mountPath, summary: "Mount point.", defaultDescription: "not mounted",
    example: "/srv")

  static let options: ListKey<String> = VolumeKeys.options

  static let properties: Field = .init(
    "properties", type: propertyMap, summary: "Properties of the dataset (zfsprops(7)).",
    example: "{compression: zstd}")

  static let secret: Key<Name> = .init(
    "secret", type: Grammar.name, summary: "Secret from fleet.yaml that ZFS encrypts it with.",
    example: "disk-passphrase")

  static let snapshots: ListKey<String> = .init(
    "snapshots", of: Grammar.name.scalarType, minimum: 1, summary: "Snapshots to take while it is empty.",
    example: "[blank]")

  static let quota: Key<ByteCount> = .init(
    "quota", type: Grammar.space, summary: "Most that it can take.", example: "100GiB")

  /// The type of the properties of a pool, a dataset or a volume.
  static let propertyMap: SchemaType = .map(key: Grammar.property, value: .scalar(Grammar.propertyValue))
}
