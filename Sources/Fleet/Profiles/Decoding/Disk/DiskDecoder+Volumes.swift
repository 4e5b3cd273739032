internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Reads the volumes, the swap space and the file systems in memory of a layout.
extension DiskDecoder {
  /// The mount points of volumes with well-known names. Any other volume is mounted at `/NAME`.
  private static let defaultMountPoints: [String: String] = [
    "root": "/", "data": "/var/lib", "home": "/home", "var": "/var", "log": "/var/log", "nix": "/nix",
  ]

  /// Returns the file system of the volumes that do not set `format`.
  func defaultFormat(for layout: DiskRequest.Layout, redundancy: DiskRequest.Redundancy?) -> String {
    switch layout {
    case .btrfs: "btrfs"
    case .zfs: "zfs"
    case .mirror where redundancy?.isZFS == true: "zfs"
    case .singleExt4, .lvm, .mirror, .luksLVM, .custom: "ext4"
    }
  }

  /// Returns the `volumes` of the system disk or of an additional disk, in the order written.
  func decodeVolumes(of disk: YAMLNode, defaultFormat: String) -> [DiskRequest.Volume] {
    disk.namedEntries(in: DiskKeys.volumes).compactMap { name, volume in
      guard let size = volume.value(as: VolumeKeys.size.grammar) ?? volume[VolumeKeys.size] else {
        return nil
      }
      let defaultMountPoint = Self.defaultMountPoints[name.value.description] ?? "/\(name.value)"
      return DiskRequest.Volume(
        name: name, size: size,
        format: volume[VolumeKeys.format] ?? Sourced(defaultFormat, .standard("volume.format")),
        mountPoint: volume[VolumeKeys.mount] ?? Sourced(defaultMountPoint, .standard("volume.mount")),
        options: volume[VolumeKeys.options])
    }
  }

  /// Returns the swap space of `disk.swap`, which is a size or a mapping with one.
  func decodeSwap(from node: YAMLNode) -> DiskRequest.Swap? {
    guard let size = node.value(as: SwapKeys.size.grammar) ?? node[SwapKeys.size] else { return nil }
    return decodeSwapOptions(from: node, size: size)
  }

  /// Returns swap space of the given size, with the options that a `swap` key sets.
  func decodeSwapOptions(from node: YAMLNode, size: Sourced<ByteCount>) -> DiskRequest.Swap {
    var swap = DiskRequest.Swap(
      size: size, hibernates: node[SwapKeys.hibernate], isEncrypted: node[SwapKeys.encrypt],
      priority: node[SwapKeys.priority])
    swap.discards = node[SwapKeys.discard]
    return swap
  }

  /// Returns the file systems of `disk.tmpfs`, in order of mount point.
  func decodeMemoryFileSystems(of disk: YAMLNode) -> [DiskRequest.MemorySystem] {
    let fileSystems = disk.section(DiskKeys.tmpfs).entries.map(decodeMemoryFileSystem)
    return fileSystems.sorted { $0.mountPoint.value < $1.mountPoint.value }
  }

  /// Returns an entry of `disk.tmpfs`. Only `/tmp` and `/var/tmp` are world-writable by default.
  private func decodeMemoryFileSystem(from entry: YAMLEntry) -> DiskRequest.MemorySystem {
    var options = entry.value[TmpfsKeys.options]
    // The kernel's default is world-writable, and sshd reads no key below such a directory.
    if !["/tmp", "/var/tmp"].contains(entry.key), !options.contains(where: { $0.value.hasPrefix("mode=") }) {
      options.append(Sourced("mode=755", .standard("disk.tmpfs-mode")))
    }
    return DiskRequest.MemorySystem(
      mountPoint: Sourced(entry.key, entry.origin),
      size: entry.value.value(as: TmpfsKeys.size.grammar) ?? entry.value[TmpfsKeys.size], options: options)
  }
}
