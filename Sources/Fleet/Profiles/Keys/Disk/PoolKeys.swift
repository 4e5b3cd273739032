internal import FleetModel

/// The keys of a ZFS pool in `disk.pools`.
enum PoolKeys {
  static let schema: ObjectSchema = .init(
    "a ZFS pool", keys: [raid] + DatasetKeys.sharedWithPool + [vdevs, poolProperties, datasets, volumes])

  static let raid: Key<DiskRequest.Redundancy> = .init(
    "raid",
    type: Grammar.choice(["mirror", "raidz1", "raidz2", "raidz3"]).parsed(
      by: DiskRequest.Redundancy.init(rawValue:)),
    summary: "How the disks keep their data.", defaultDescription: "each disk by itself", example: "mirror")

  static let vdevs: Field = .init(
    "vdevs", type: .list(.object(VirtualDeviceKeys.schema), minimum: 1),
    summary: "Disks by what they are for, where not all of them form one vdev.",
    example: "[{disks: [main]}, {role: log, disks: [second]}]")

  static let poolProperties: Field = .init(
    "pool-properties", type: DatasetKeys.propertyMap,
    summary: "Properties of the pool itself (zpoolprops(7)).", example: "{ashift: \"12\"}")

  static let datasets: Field = .init(
    "datasets", type: .map(key: Grammar.dataset, value: .object(DatasetKeys.schema)),
    summary: "Datasets with file systems.", example: "{root: {mount: /}}")

  static let volumes: Field = .init(
    "volumes", type: .map(key: Grammar.dataset, value: .object(ZFSVolumeKeys.schema)),
    summary: "Volumes: block devices in the pool.", example: "{swap: {size: 8GiB, swap: true}}")
}
