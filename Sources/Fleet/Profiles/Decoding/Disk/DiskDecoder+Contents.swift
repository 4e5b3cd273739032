internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Reads what a disk, a partition, an array or a volume holds.
extension DiskDecoder {
  /// The keys that each name a kind of content, and so exclude each other.
  private static let contentKinds: [String] = [
    DiskContentKeys.format.name, DiskContentKeys.swap.name, DiskContentKeys.array.name,
    DiskContentKeys.group.name, DiskContentKeys.pool.name, DiskContentKeys.luks.name,
  ]

  /// Returns what a device holds, or `nil` if it stays empty.
  ///
  /// - Parameters:
  ///   - name: The name of the device, after which a LUKS device on it is named.
  ///   - size: The size of the device, which swap space on it takes.
  func decodeContent(
    of device: YAMLNode, named name: Sourced<String>, size: Sourced<DiskRequest.Volume.Size>? = nil
  ) -> DiskContent? {
    let kinds = device.entries.filter { entry in
      Self.contentKinds.contains(entry.key) && entry.value.scalarText.flatMap(Grammar.truth) != false
    }
    guard kinds.count < 2 else { return .several(kinds.map { Sourced($0.key, $0.origin) }) }
    guard let entry = kinds.first else { return nil }
    switch entry.key {
    case DiskContentKeys.format.name:
      return device[DiskContentKeys.format].map { .fileSystem(decodeFileSystem(on: device, format: $0)) }
    case DiskContentKeys.swap.name:
      var bytes = ByteCount(bytes: 0)
      if case .bytes(let count)? = size?.value { bytes = count }
      return .swap(decodeSwapOptions(from: entry.value, size: Sourced(bytes, size?.origin ?? entry.origin)))
    case DiskContentKeys.array.name: return device[DiskContentKeys.array].map { .arrayMember(array: $0) }
    case DiskContentKeys.group.name: return device[DiskContentKeys.group].map { .physicalVolume(group: $0) }
    case DiskContentKeys.pool.name: return device[DiskContentKeys.pool].map { .poolMember(pool: $0) }
    default: return .encrypted(decodeLUKS(from: entry, onDeviceNamed: name, size: size))
    }
  }

  /// Returns the file system on a device, including the settings of btrfs if it is one or has subvolumes.
  private func decodeFileSystem(on device: YAMLNode, format: Sourced<String>) -> DiskContent.FileSystem {
    var fileSystem = DiskContent.FileSystem(
      format: format, mountPoint: device[DiskContentKeys.mount], options: device[DiskContentKeys.options],
      arguments: device[DiskContentKeys.mkfs])
    guard format.value == "btrfs" || device.contains(DiskContentKeys.subvolumes) else { return fileSystem }
    let subvolumes = device.section(DiskContentKeys.subvolumes).entries.map { entry in
      DiskContent.Subvolume(
        name: Sourced(entry.key, entry.origin), mountPoint: entry.value[SubvolumeKeys.mount],
        options: entry.value[SubvolumeKeys.options],
        swapFiles: decodeSwapFiles(from: entry.value[SubvolumeKeys.swapFiles]))
    }
    fileSystem.btrfs = DiskContent.Btrfs(
      subvolumes: subvolumes, swapFiles: decodeSwapFiles(from: device[DiskContentKeys.swapFiles]),
      redundancy: device[DiskContentKeys.raid], devices: device[DiskContentKeys.devices])
    return fileSystem
  }

  /// Returns the files of a `swap-files` map, in the order written.
  private func decodeSwapFiles(from map: YAMLNode?) -> [DiskContent.SwapFile] {
    (map?.entries ?? []).compactMap { entry in
      guard let size = entry.value.value(as: Grammar.space) else { return nil }
      return DiskContent.SwapFile(path: Sourced(entry.key, entry.origin), size: size)
    }
  }

  /// Returns the encrypted device that a `luks` entry describes, together with what it holds.
  private func decodeLUKS(
    from entry: YAMLEntry, onDeviceNamed name: Sourced<String>, size: Sourced<DiskRequest.Volume.Size>?
  ) -> DiskContent.LUKS {
    let luks = entry.value
    return DiskContent.LUKS(
      name: luks[LUKSKeys.name] ?? Sourced("crypt-\(name.value)", entry.origin),
      passphrase: luks[LUKSKeys.secret].map(makePassphrase), keyFile: luks[LUKSKeys.keyFile],
      additional: luks[LUKSKeys.moreSecrets].map(makePassphrase), discards: luks[LUKSKeys.discard],
      arguments: luks[LUKSKeys.cryptsetup], content: decodeContent(of: luks, named: name, size: size))
  }
}
