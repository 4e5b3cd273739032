internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// What a profile composes in `layout: custom`: partitions, and the containers that they are members of.
extension NodeSettings {
  func partitions(_ node: YAMLNode) -> [DiskComposition.Partition] {
    (node["partitions"]?.entries ?? []).compactMap { entry in
      let name = Sourced(entry.key, entry.origin)
      guard let size = entry.value.sourced("size", Self.size) else { return nil }
      let content = content(entry.value, of: name, size: size)
      // As disko has it: other types are for people who look at the table.
      let isSwap = if case .swap? = content { true } else { false }
      let type: DiskComposition.PartitionType = isSwap ? .swap : .linux
      return DiskComposition.Partition(
        name: name,
        type: entry.value.sourced(
          "type", DiskComposition.PartitionType.init(word:), default: type, named: "partition.type"),
        size: size, attributes: entry.value.list("attributes", Grammar.decimal),
        hybridType: entry.value.text("hybrid-mbr"), content: content)
    }
  }

  func composition(_ node: YAMLNode) -> DiskComposition {
    DiskComposition(
      arrays: sorted(node.named("arrays")).compactMap(array),
      groups: sorted(node.named("groups")).map(group), pools: sorted(node.named("pools")).map(pool))
  }

  private func sorted(_ entries: [(name: Sourced<Name>, node: YAMLNode)]) -> [(Sourced<Name>, YAMLNode)] {
    entries.sorted { $0.name.value < $1.name.value }.map { ($0.name, $0.node) }
  }

  private static func size(_ text: String) -> DiskRequest.Volume.Size? {
    if text == "rest" { return .rest }
    if text == "shared" { return .shared }
    return text.hasPrefix("-")
      ? ByteCount(String(text.dropFirst())).map(DiskRequest.Volume.Size.allBut)
      : ByteCount(text).map(DiskRequest.Volume.Size.bytes)
  }

  // MARK: Contents

  /// What a mapping says that it holds; `nil` where it says nothing.
  ///
  /// - Parameters:
  ///   - name: of the partition or volume: LUKS is named after it.
  ///   - size: what swap space on it comes to.
  func content(
    _ node: YAMLNode, of name: Sourced<String>, size: Sourced<DiskRequest.Volume.Size>? = nil
  ) -> DiskContent? {
    let telling = ["format", "swap", "array", "group", "pool", "luks"]
    let present = node.entries.filter {
      telling.contains($0.key) && $0.value.scalarText.flatMap(Grammar.truth) != false
    }
    guard present.count < 2 else { return .several(present.map { Sourced($0.key, $0.origin) }) }
    guard let entry = present.first else { return nil }
    let word = entry.value.sourced { $0 }
    switch entry.key {
    case "format": return word.map { .fileSystem(fileSystem(node, format: $0)) }
    case "swap":
      var bytes = ByteCount(bytes: 0)
      if case .bytes(let count)? = size?.value { bytes = count }
      return .swap(swap(entry.value, size: Sourced(bytes, size?.origin ?? entry.origin)))
    case "array": return word.map { .arrayMember(array: $0) }
    case "group": return word.map { .physicalVolume(group: $0) }
    case "pool": return word.map { .poolMember(pool: $0) }
    default: return .encrypted(luks(entry, of: name, size: size))
    }
  }

  private func fileSystem(_ node: YAMLNode, format: Sourced<String>) -> DiskContent.FileSystem {
    var system = DiskContent.FileSystem(
      format: format, mountPoint: node.text("mount"), options: node.list("options") { $0 },
      arguments: node.list("mkfs") { $0 })
    guard format.value == "btrfs" || node["subvolumes"] != nil else { return system }
    system.btrfs = DiskContent.Btrfs(
      subvolumes: (node["subvolumes"]?.entries ?? []).map { entry in
        DiskContent.Subvolume(
          name: Sourced(entry.key, entry.origin), mountPoint: entry.value.text("mount"),
          options: entry.value.list("options") { $0 }, swapFiles: swapFiles(entry.value))
      },
      swapFiles: swapFiles(node),
      redundancy: node.sourced("raid", DiskRequest.Redundancy.init(rawValue:)),
      devices: node.list("devices") { $0 })
    return system
  }

  private func swapFiles(_ node: YAMLNode) -> [DiskContent.SwapFile] {
    (node["swap-files"]?.entries ?? []).compactMap { entry in
      entry.value.sourced(ByteCount.init).map {
        DiskContent.SwapFile(path: Sourced(entry.key, entry.origin), size: $0)
      }
    }
  }

  private func luks(
    _ entry: YAMLEntry, of name: Sourced<String>, size: Sourced<DiskRequest.Volume.Size>?
  ) -> DiskContent.LUKS {
    let node = entry.value
    return DiskContent.LUKS(
      name: node.text("name") ?? Sourced("crypt-\(name.value)", entry.origin),
      passphrase: node.sourced("secret", Name.init).map(passphrase), keyFile: node.text("key-file"),
      additional: node.list("more-secrets", Name.init).map(passphrase),
      discards: node.boolean("discard", default: true, named: "disk.discards"),
      arguments: node.list("cryptsetup") { $0 }, content: content(node, of: name, size: size))
  }

  // MARK: Containers

  private func array(_ name: Sourced<Name>, _ node: YAMLNode) -> DiskComposition.RAIDArray? {
    node.sourced("level", DiskRequest.Redundancy.init(rawValue:)).map { level in
      DiskComposition.RAIDArray(
        name: name, level: level, metadata: node.text("metadata"), arguments: node.list("mdadm") { $0 },
        partitions: partitions(node), content: content(node, of: name.map(\.description)))
    }
  }

  private func group(_ name: Sourced<Name>, _ node: YAMLNode) -> DiskComposition.VolumeGroup {
    let volumes = node.entries.compactMap { entry -> DiskComposition.LogicalVolume? in
      guard let volume = Name(entry.key), let size = entry.value.sourced("size", Self.size) else {
        return nil
      }
      return DiskComposition.LogicalVolume(
        name: Sourced(volume, entry.origin), size: size,
        kind: entry.value.sourced("type", DiskComposition.LogicalVolume.Kind.init(rawValue:)),
        thinPool: entry.value.sourced("thin-pool", Name.init),
        content: content(entry.value, of: Sourced(entry.key, entry.origin), size: size))
    }
    return DiskComposition.VolumeGroup(name: name, volumes: volumes)
  }

  private func pool(_ name: Sourced<Name>, _ node: YAMLNode) -> DiskComposition.Pool {
    let devices = (node["vdevs"]?.elements ?? []).map { device in
      DiskComposition.Device(
        role: device.sourced("role", DiskComposition.Device.Role.init(rawValue:))?.value ?? .data,
        redundancy: device.sourced("raid", DiskRequest.Redundancy.init(rawValue:)),
        disks: device.list("disks", Name.init))
    }
    let datasets = (node["datasets"]?.entries ?? []).map { entry in
      dataset(entry.value, named: Sourced(entry.key, entry.origin))
    }
    let volumes = (node["volumes"]?.entries ?? []).compactMap { entry -> DiskComposition.Dataset? in
      guard let size = entry.value.sourced("size", ByteCount.init) else { return nil }
      let name = Sourced(entry.key, entry.origin)
      var volume = DiskComposition.Dataset(name: name, mountPoint: nil)
      volume.properties = properties(entry.value["properties"])
      volume.size = size
      volume.content = content(entry.value, of: name, size: size.map(DiskRequest.Volume.Size.bytes))
      return volume
    }
    return DiskComposition.Pool(
      name: name, redundancy: node.sourced("raid", DiskRequest.Redundancy.init(rawValue:)), devices: devices,
      options: properties(node["pool-properties"]), root: dataset(node, named: name.map(\.description)),
      datasets: datasets + volumes)
  }

  private func dataset(_ node: YAMLNode, named name: Sourced<String>) -> DiskComposition.Dataset {
    var dataset = DiskComposition.Dataset(
      name: name, mountPoint: node.text("mount"), options: node.list("options") { $0 })
    dataset.properties = properties(node["properties"])
    dataset.quota = node.sourced("quota", ByteCount.init)
    dataset.passphrase = node.sourced("secret", Name.init).map(passphrase)
    dataset.snapshots = node.list("snapshots") { $0 }
    return dataset
  }

  private func properties(_ node: YAMLNode?) -> [DiskComposition.Property] {
    (node?.entries ?? []).compactMap { entry in
      entry.value.sourced { $0 }.map { DiskComposition.Property(entry.key, $0) }
    }.sorted { $0.key < $1.key }
  }
}
