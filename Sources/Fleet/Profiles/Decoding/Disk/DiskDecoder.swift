internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Reads a node's `disk`, which is a ready-made layout, a custom layout or a disko file of the user's.
///
/// It reports nothing. Validation has checked the keys, and `DiskPlanning` checks what they ask for.
struct DiskDecoder {
  /// The node's composed settings.
  let settings: YAMLNode
  /// The secrets that `fleet.yaml` declares.
  let secrets: [Name: SecretDeclaration]

  /// The firmware of a disk that neither sets `firmware` nor has partitions that imply it.
  private static let defaultFirmware: Sourced<DiskRequest.Firmware> = .init(.uefi, .standard("disk.firmware"))

  /// Returns the layout that the node asks for, or `nil` if it has none.
  ///
  /// - Parameter allowingUnknownHardware: Whether placeholders stand in for a missing device and size. The layout then still
  ///   says which secrets the node needs.
  func decodeLayout(allowingUnknownHardware: Bool) -> DiskRequest? {
    let placeholder: Origin? = allowingUnknownHardware ? .standard("disk") : nil
    guard let disk = settings[NodeKeys.disk], let layout = disk[DiskKeys.layout],
      let device = DiskIdentity.device(of: disk) ?? placeholder.map({ Sourced(TargetPath.root, $0) }),
      let size = disk[DiskKeys.size] ?? placeholder.map({ Sourced(ByteCount(bytes: 0), $0) })
    else { return nil }
    let firmware =
      disk[DiskKeys.firmware] ?? (layout.value == .custom ? inferFirmware(of: disk) : Self.defaultFirmware)
    let redundancy = disk[DiskKeys.raid]
    let format = defaultFormat(for: layout.value, redundancy: redundancy?.value)
    var request = DiskRequest(
      layout: layout, device: device, serial: disk[DiskKeys.serial], size: size, firmware: firmware,
      boot: disk[DiskKeys.boot], generations: disk[DiskKeys.generations],
      generationSize: disk[DiskKeys.generationSize], volumeGroup: disk[DiskKeys.group],
      volumes: decodeVolumes(of: disk, defaultFormat: format))
    request.isNamedBySerial = !disk.contains(DiskKeys.device)
    request.redundancy = redundancy
    request.others = decodeDisks(in: DiskKeys.disks, of: disk)
    request.encryption = disk[DiskKeys.encryption].flatMap(decodeEncryption)
    request.swap = disk[DiskKeys.swap].flatMap(decodeSwap)
    request.memory = settings[NodeKeys.machine]?[MachineKeys.memory]
    request.label = disk[DiskKeys.label]
    request.inMemory = decodeMemoryFileSystems(of: disk)
    request.disposablePaths = disk[DiskKeys.mayLose]
    request.unlocking = disk[DiskKeys.unlock].map { unlock in
      DiskRequest.Unlocking(ways: unlock[UnlockKeys.ways], port: unlock[UnlockKeys.port])
    }
    request.partitions = decodePartitions(from: disk[DiskKeys.partitions])
    request.composition = decodeComposition(of: disk)
    return request
  }

  /// Returns the user's disko file and what the profile says about it, or `nil` if the node has no such file.
  ///
  /// - Parameter flake: The directory of the user's flake, if that has the layout.
  func decodeDiskoFile(inFlake flake: Sourced<String>?) -> OwnDisks? {
    guard let disk = settings[NodeKeys.disk], let file = flake ?? disk.sourcedText ?? disk[DiskoFileKeys.file]
    else { return nil }
    var ownDisks = OwnDisks(
      file: file, firmware: disk[DiskoFileKeys.firmware] ?? Self.defaultFirmware,
      generations: disk[DiskoFileKeys.generations], disks: decodeDisks(in: DiskoFileKeys.wipes, of: disk))
    let keyFiles = disk.section(DiskoFileKeys.keyFiles).entries.compactMap(decodeKeyFile)
    ownDisks.keyFiles = keyFiles.sorted { $0.path.value < $1.path.value }
    return ownDisks
  }

  /// Returns a secret as a passphrase. Its scope and kind are `nil` if `fleet.yaml` does not declare the secret.
  func makePassphrase(from secret: Sourced<Name>) -> DiskRequest.Encryption {
    let declaration = secrets[secret.value]
    return DiskRequest.Encryption(
      secret: secret, scope: declaration?.scope.value, kind: declaration?.kind.value,
      cipher: EncryptionKeys.type.defaultValue)
  }

  /// Returns an entry of `key-files`, or `nil` if its path or its secret is invalid.
  private func decodeKeyFile(from entry: YAMLEntry) -> OwnDisks.KeyFile? {
    guard let path = TargetPath(entry.key), let secret = entry.value[KeyFileKeys.secret] else { return nil }
    return OwnDisks.KeyFile(path: Sourced(path, entry.origin), key: makePassphrase(from: secret))
  }

  /// Returns the passphrase and the cipher of `disk.encryption`, or `nil` if it names no secret.
  private func decodeEncryption(from section: YAMLNode) -> DiskRequest.Encryption? {
    guard let secret = section[EncryptionKeys.secret] else { return nil }
    var encryption = makePassphrase(from: secret)
    encryption.cipher = section[EncryptionKeys.type]
    return encryption
  }

  /// Returns the firmware that can boot from the partitions on all disks of a custom layout.
  private func inferFirmware(of disk: YAMLNode) -> Sourced<DiskRequest.Firmware> {
    let otherPartitions = disk.section(DiskKeys.disks).entries.flatMap { entry in
      decodePartitions(from: entry.value[AdditionalDiskKeys.partitions])
    }
    let types = (decodePartitions(from: disk[DiskKeys.partitions]) + otherPartitions).map(\.type)
    let esp = types.first { $0.value == .efiSystem }
    let bios = types.first { $0.value == .biosBoot }
    return switch (esp, bios) {
    case (let esp?, nil): esp.map { _ in .uefi }
    case (nil, let bios?): bios.map { _ in .bios }
    case (let esp?, _?): esp.map { _ in .both }
    // Having nothing to boot from is a mistake unless the profile says so. With the default, the planner reports the missing ESP.
    case (nil, nil): Self.defaultFirmware
    }
  }

  /// Returns the disks under `disks` or `wipes`, in order of name. The keys of a wiped disk are among those of an additional one.
  private func decodeDisks(in key: Field, of disk: YAMLNode) -> [DiskRequest.Disk] {
    disk.namedEntries(in: key).compactMap(decodeDisk).sorted { $0.name.value < $1.name.value }
  }

  /// Returns an additional disk, or `nil` if its device or its size is unknown.
  private func decodeDisk(named name: Sourced<Name>, from node: YAMLNode) -> DiskRequest.Disk? {
    guard let device = DiskIdentity.device(of: node), let size = node[AdditionalDiskKeys.size] else {
      return nil
    }
    var disk = DiskRequest.Disk(
      name: name, device: device, serial: node[AdditionalDiskKeys.serial], size: size,
      volumes: decodeVolumes(of: node, defaultFormat: "ext4"))
    disk.label = node[AdditionalDiskKeys.label]
    disk.partitions = decodePartitions(from: node[AdditionalDiskKeys.partitions])
    disk.isNamedBySerial = !node.contains(AdditionalDiskKeys.device)
    disk.content = decodeContent(of: node, named: name.map(\.description))
    disk.isEncrypted = node[AdditionalDiskKeys.encrypt]
    let keep = node[AdditionalDiskKeys.keep]
    disk.keep = keep.value ? keep.origin : nil
    return disk
  }
}
