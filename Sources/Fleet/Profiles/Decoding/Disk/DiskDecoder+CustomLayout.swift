internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Reads the parts of `layout: custom`: partitions, and the arrays, volume groups and pools that they are members of.
extension DiskDecoder {
  /// Returns the partitions of a `partitions` map, in the order written.
  func decodePartitions(from map: YAMLNode?) -> [DiskComposition.Partition] {
    (map?.entries ?? []).compactMap { entry in
      let partition = entry.value
      guard let size = partition[PartitionKeys.size] else { return nil }
      let name = Sourced(entry.key, entry.origin)
      let content = decodeContent(of: partition, named: name, size: size)
      // These are disko's defaults. Other types only inform people who read the partition table.
      let defaultType: DiskComposition.PartitionType = if case .swap? = content { .swap } else { .linux }
      return DiskComposition.Partition(
        name: name, type: partition[PartitionKeys.type] ?? Sourced(defaultType, .standard("partition.type")),
        size: size, attributes: partition[PartitionKeys.attributes],
        hybridType: partition[PartitionKeys.hybridMBR], content: content)
    }
  }

  /// Returns the arrays, volume groups and pools of a `disk`, each in order of name.
  func decodeComposition(of disk: YAMLNode) -> DiskComposition {
    func sortedEntries(in key: Field) -> [(name: Sourced<Name>, node: YAMLNode)] {
      disk.namedEntries(in: key).sorted { $0.name.value < $1.name.value }
    }
    return DiskComposition(
      arrays: sortedEntries(in: DiskKeys.arrays).compactMap(decodeArray),
      groups: sortedEntries(in: DiskKeys.groups).map(decodeVolumeGroup),
      pools: sortedEntries(in: DiskKeys.pools).map(decodePool))
  }

  /// Returns an mdraid array, or `nil` if it has no level.
  private func decodeArray(named name: Sourced<Name>, from array: YAMLNode) -> DiskComposition.RAIDArray? {
    guard let level = array[ArrayKeys.level] else { return nil }
    return DiskComposition.RAIDArray(
      name: name, level: level, metadata: array[ArrayKeys.metadata], arguments: array[ArrayKeys.mdadm],
      partitions: decodePartitions(from: array[ArrayKeys.partitions]),
      content: decodeContent(of: array, named: name.map(\.description)))
  }

  /// Returns an LVM volume group with its logical volumes in the order written.
  private func decodeVolumeGroup(named name: Sourced<Name>, from group: YAMLNode)
    -> DiskComposition.VolumeGroup
  {
    let volumes = group.entries.compactMap { entry -> DiskComposition.LogicalVolume? in
      let volume = entry.value
      guard let volumeName = Name(entry.key), let size = volume[LogicalVolumeKeys.size] else { return nil }
      return DiskComposition.LogicalVolume(
        name: Sourced(volumeName, entry.origin), size: size, kind: volume[LogicalVolumeKeys.type],
        thinPool: volume[LogicalVolumeKeys.thinPool],
        content: decodeContent(of: volume, named: Sourced(entry.key, entry.origin), size: size))
    }
    return DiskComposition.VolumeGroup(name: name, volumes: volumes)
  }

  // MARK: ZFS

  /// Returns a ZFS pool, whose datasets are its file systems followed by its volumes.
  private func decodePool(named name: Sourced<Name>, from pool: YAMLNode) -> DiskComposition.Pool {
    let devices = (pool[PoolKeys.vdevs]?.elements ?? []).map { device in
      DiskComposition.Device(
        role: device[VirtualDeviceKeys.role].value, redundancy: device[VirtualDeviceKeys.raid],
        disks: device[VirtualDeviceKeys.disks])
    }
    let fileSystems = pool.section(PoolKeys.datasets).entries.map { entry in
      decodeDataset(named: Sourced(entry.key, entry.origin), from: entry.value)
    }
    let volumes = pool.section(PoolKeys.volumes).entries.compactMap { entry in
      decodeZFSVolume(named: Sourced(entry.key, entry.origin), from: entry.value)
    }
    return DiskComposition.Pool(
      name: name, redundancy: pool[PoolKeys.raid], devices: devices,
      options: decodeProperties(from: pool[PoolKeys.poolProperties]),
      root: decodeDataset(named: name.map(\.description), from: pool), datasets: fileSystems + volumes)
  }

  /// Returns a dataset with a file system. For the root dataset, `node` is the pool itself.
  private func decodeDataset(named name: Sourced<String>, from node: YAMLNode) -> DiskComposition.Dataset {
    var dataset = DiskComposition.Dataset(
      name: name, mountPoint: node[DatasetKeys.mount], options: node[DatasetKeys.options])
    dataset.properties = decodeProperties(from: node[DatasetKeys.properties])
    dataset.quota = node[DatasetKeys.quota]
    dataset.passphrase = node[DatasetKeys.secret].map(makePassphrase)
    dataset.snapshots = node[DatasetKeys.snapshots]
    return dataset
  }

  /// Returns a block device in a pool, or `nil` if it has no size.
  private func decodeZFSVolume(named name: Sourced<String>, from node: YAMLNode) -> DiskComposition.Dataset? {
    guard let size = node[ZFSVolumeKeys.size] else { return nil }
    var volume = DiskComposition.Dataset(name: name, mountPoint: nil)
    volume.properties = decodeProperties(from: node[ZFSVolumeKeys.properties])
    volume.size = size
    volume.content = decodeContent(of: node, named: name, size: size.map(DiskRequest.Volume.Size.bytes))
    return volume
  }

  /// Returns the ZFS properties in a map, in order of name.
  private func decodeProperties(from map: YAMLNode?) -> [DiskComposition.Property] {
    let properties = (map?.entries ?? []).compactMap { entry in
      entry.value.sourcedText.map { DiskComposition.Property(entry.key, $0) }
    }
    return properties.sorted { $0.key < $1.key }
  }
}
