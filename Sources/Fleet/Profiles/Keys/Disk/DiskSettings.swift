internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// The disks that a node's settings ask for.
extension NodeSettings {
  /// - Parameter isOpen: Whether device and size may be unknown. The layout still says which secrets the node needs.
  func disk(isOpen: Bool) -> DiskRequest? {
    let unknown: Origin? = isOpen ? .standard("disk") : nil
    guard let node = tree["disk"], let layout = node.sourced("layout", DiskRequest.Layout.init(rawValue:)),
      let device = DiskIdentity.device(of: node) ?? unknown.map({ Sourced(TargetPath.root, $0) }),
      let size = node.sourced("size", ByteCount.init) ?? unknown.map({ Sourced(ByteCount(bytes: 0), $0) })
    else { return nil }
    let isCustom = layout.value == .custom
    let group = Name("pool").map { Sourced($0, .standard("disk.group")) } ?? entry.name
    var disk = DiskRequest(
      layout: layout, device: device, serial: node.text("serial"), size: size,
      firmware: node.sourced("firmware", DiskRequest.Firmware.init(rawValue:))
        ?? (isCustom ? customFirmware(node) : Sourced(.uefi, .standard("disk.firmware"))),
      boot: node.sourced("boot", ByteCount.init, default: ByteCount(bytes: 512 << 20), named: "disk.boot"),
      volumeGroup: node.sourced("group", Name.init) ?? group, volumes: [])
    disk.isNamedBySerial = node["device"] == nil
    if let generations = node.integer("generations") { disk.generations = generations }
    if let size = node.sourced("generation-size", ByteCount.init) { disk.generationSize = size }
    disk.redundancy = node.sourced("raid", DiskRequest.Redundancy.init(rawValue:))
    let format =
      switch layout.value {
      case .btrfs: "btrfs"
      case .zfs: "zfs"
      case .mirror where disk.redundancy?.value.isZFS == true: "zfs"
      case .singleExt4, .lvm, .mirror, .luksLVM, .custom: "ext4"
      }
    disk.volumes = volumes(node, format: format)
    disk.others = node.named("disks").compactMap(otherDisk).sorted { $0.name.value < $1.name.value }
    disk.encryption = node["encryption"].flatMap(encryption)
    disk.swap = node["swap"].flatMap(swap)
    disk.memory = tree["machine"]?.sourced("memory", ByteCount.memory)
    disk.label = node.text("label")
    disk.inMemory = (node["tmpfs"]?.entries ?? []).map(memorySystem).sorted {
      $0.mountPoint.value < $1.mountPoint.value
    }
    disk.unlocking = node["unlock"].map(unlocking)
    disk.partitions = partitions(node)
    disk.composition = composition(node)
    return disk
  }

  /// A disko file of the user's.
  var ownDisks: OwnDisks? {
    guard let node = tree["disk"], let file = node.sourced({ $0 }) ?? node.text("file") else { return nil }
    let disks = node.named("wipes").compactMap(otherDisk).sorted { $0.name.value < $1.name.value }
    var ownDisks = OwnDisks(
      file: file,
      firmware: node.sourced(
        "firmware", DiskRequest.Firmware.init(rawValue:), default: .uefi, named: "disk.firmware"),
      generations: node.integer("generations") ?? Sourced(5, .standard("disk.generations")), disks: disks)
    ownDisks.keyFiles = (node["key-files"]?.entries ?? []).compactMap(keyFile).sorted {
      $0.path.value < $1.path.value
    }
    return ownDisks
  }

  private func keyFile(_ entry: YAMLEntry) -> OwnDisks.KeyFile? {
    guard let path = TargetPath(entry.key), let secret = entry.value.sourced("secret", Name.init) else {
      return nil
    }
    return OwnDisks.KeyFile(path: Sourced(path, entry.origin), key: passphrase(secret))
  }

  /// What machines can start from partitions with these types.
  private func customFirmware(_ node: YAMLNode) -> Sourced<DiskRequest.Firmware> {
    let others = (node["disks"]?.entries ?? []).flatMap { partitions($0.value) }
    let types = (partitions(node) + others).map(\.type)
    let esp = types.first { $0.value == .efiSystem }
    let bios = types.first { $0.value == .biosBoot }
    return switch (esp, bios) {
    case (let esp?, nil): esp.map { _ in .uefi }
    case (nil, let bios?): bios.map { _ in .bios }
    case (let esp?, _?): esp.map { _ in .both }
    // Nothing to start from is a mistake unless the profile says so: the planner finds no ESP.
    case (nil, nil): Sourced(.uefi, .standard("disk.firmware"))
    }
  }

  private func memorySystem(_ entry: YAMLEntry) -> DiskRequest.MemorySystem {
    var options = entry.value.list("options") { $0 }
    // The kernel's default is world-writable, and sshd reads no key below such a directory.
    if !["/tmp", "/var/tmp"].contains(entry.key), !options.contains(where: { $0.value.hasPrefix("mode=") }) {
      options.append(Sourced("mode=755", .standard("disk.tmpfs-mode")))
    }
    return DiskRequest.MemorySystem(
      mountPoint: Sourced(entry.key, entry.origin),
      size: entry.value.sourced(ByteCount.init) ?? entry.value.sourced("size", ByteCount.init),
      options: options)
  }

  private func unlocking(_ node: YAMLNode) -> DiskRequest.Unlocking {
    DiskRequest.Unlocking(
      ways: node.list("ways", DiskRequest.Unlocking.Way.init(rawValue:)),
      port: node.integer("port").flatMap { port in PortNumber(port.value).map { Sourced($0, port.origin) } }
        ?? Sourced(.lockedDisk, .standard("unlock.port")))
  }

  private func otherDisk(_ name: Sourced<Name>, _ node: YAMLNode) -> DiskRequest.Disk? {
    guard let device = DiskIdentity.device(of: node), let size = node.sourced("size", ByteCount.init)
    else { return nil }
    var disk = DiskRequest.Disk(
      name: name, device: device, serial: node.text("serial"), size: size,
      volumes: volumes(node, format: "ext4"))
    disk.label = node.text("label")
    disk.partitions = partitions(node)
    disk.isNamedBySerial = node["device"] == nil
    disk.content = content(node, of: name.map(\.description))
    disk.keep = node.sourced("keep", Grammar.truth).flatMap { $0.value ? $0.origin : nil }
    return disk
  }

  private func encryption(_ node: YAMLNode) -> DiskRequest.Encryption? {
    node.sourced("secret", Name.init).map { secret in
      var encryption = passphrase(secret)
      if let cipher = node.sourced("type", DiskRequest.Cipher.init(rawValue:)) { encryption.cipher = cipher }
      return encryption
    }
  }

  /// A secret of fleet.yaml, as far as there is one.
  func passphrase(_ secret: Sourced<Name>) -> DiskRequest.Encryption {
    let declared = fleet.secrets[secret.value]
    return DiskRequest.Encryption(secret: secret, scope: declared?.scope.value, kind: declared?.kind.value)
  }

  private func swap(_ node: YAMLNode) -> DiskRequest.Swap? {
    guard let size = node.sourced(ByteCount.init) ?? node.sourced("size", ByteCount.init) else { return nil }
    return swap(node, size: size)
  }

  func swap(_ node: YAMLNode, size: Sourced<ByteCount>) -> DiskRequest.Swap {
    var swap = DiskRequest.Swap(
      size: size, hibernates: node.boolean("hibernate", default: false, named: "swap.hibernate"),
      isEncrypted: node.boolean("encrypt", default: false, named: "swap.encrypt"),
      priority: node.integer("priority"))
    swap.discards = node.text("discard")
    return swap
  }

  private func volumes(_ node: YAMLNode, format: String) -> [DiskRequest.Volume] {
    node.named("volumes").compactMap { volume($0, $1, format: format) }
  }

  private func volume(_ name: Sourced<Name>, _ node: YAMLNode, format: String) -> DiskRequest.Volume? {
    let parse = { (text: String) -> DiskRequest.Volume.Size? in
      switch text {
      case "rest": .rest
      case "shared": .shared
      default: ByteCount(text).map(DiskRequest.Volume.Size.bytes)
      }
    }
    guard let size = node.sourced(parse) ?? node.sourced("size", parse) else { return nil }
    let standardMounts = [
      "root": "/", "data": "/var/lib", "home": "/home", "var": "/var", "log": "/var/log", "nix": "/nix",
    ]
    let mount = standardMounts[name.value.description] ?? "/\(name.value)"
    return DiskRequest.Volume(
      name: name, size: size, format: node.text("format") ?? Sourced(format, .standard("volume.format")),
      mountPoint: node.text("mount") ?? Sourced(mount, .standard("volume.mount")),
      options: node.list("options") { $0 })
  }
}
