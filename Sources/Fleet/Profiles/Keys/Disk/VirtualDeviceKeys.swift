internal import FleetModel

/// The keys of a virtual device in a ZFS pool's `vdevs`.
enum VirtualDeviceKeys {
  static let schema: ObjectSchema = .init("disks of a pool", keys: [disks, role, raid])

  static let disks: ListKey<Name> = .init(
    "disks", of: Grammar.name, minimum: 1, isRequired: true,
    summary: "Names of disks. Each has a partition `zfs` that belongs to the pool.",
    example: "[main, second]")

  static let role: DefaultedKey<DiskComposition.Device.Role> = .init(
    "role", type: Grammar.cases(), summary: "What the disks are for.", default: "data", example: "special"
  ).withDefaultInWords()

  static let raid: Key<DiskRequest.Redundancy> = PoolKeys.raid
}
