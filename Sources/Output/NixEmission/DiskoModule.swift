internal import Diagnostics
internal import DiskGuard
internal import DiskPlanning
internal import FleetModel

/// `disko.nix`: the disk plan in disko's words. Plain data, so that it evaluates alone and can be
/// compared with the plan.
struct DiskoModule {
  private let plan: DiskPlan
  /// `FLEET/NODE`.
  private let owner: String

  init(_ plan: DiskPlan, of node: Node) { (self.plan, owner) = (plan, node.identity) }

  private var origin: Origin { plan.disks[0].device.origin }

  var expression: NixExpression {
    var devices = NixSet()
    add("disk", plan.disks.map { ($0.name.value.description, disk($0), $0.device.origin) }, to: &devices)
    add("mdadm", plan.arrays.map { ($0.name, array($0), $0.redundancy.origin) }, to: &devices)
    add(
      "lvm_vg", plan.volumeGroups.map { ($0.name.value.description, group($0), $0.name.origin) }, to: &devices
    )
    add("zpool", plan.pools.map { ($0.name.value.description, pool($0), $0.name.origin) }, to: &devices)
    add(
      "nodev", plan.inMemory.map { ($0.mountPoint.value, memory($0), $0.mountPoint.origin) }, to: &devices)
    var module = NixSet()
    module.add(["disko", "devices"], to: .set(devices), origin)
    return .set(module)
  }

  /// Things of a kind: `disk.main = { … };` for one, a set for several.
  private func add(
    _ kind: String, _ things: [(name: String, set: NixSet, origin: Origin)], to set: inout NixSet
  ) {
    guard things.count > 1 else {
      for thing in things { set.add([kind, thing.name], to: .set(thing.set), thing.origin) }
      return
    }
    var inner = NixSet()
    for thing in things { inner.add(thing.name, to: .set(thing.set), thing.origin) }
    set.add(kind, set: inner)
  }

  private func disk(_ plan: DiskPlan.Disk) -> NixSet {
    var disk = NixSet()
    disk.add("type", to: .literal("disk"), plan.device.origin)
    if let label = plan.label { disk.add("name", label) }
    disk.add("device", plan.device.map(\.description))
    // What `disko` makes when it writes an image instead of a disk; its default of 2 GiB is too small.
    disk.add("imageSize", plan.size.map { Self.size(.bytes($0)) })
    if let keep = plan.keep { addKeeping(of: plan.name.value, keep, to: &disk) }
    let content: NixSet =
      plan.content.map { signed($0, on: plan) } ?? table(plan.partitions, plan.device.origin, on: plan)
    disk.add("content", to: .set(content), plan.device.origin)
    return disk
  }

  /// disko runs a disk's hooks in the subshells that create and mount its contents. modules/disk-guard.nix leaves these
  /// files; without the guard, disko formats nothing on the disk, and mounts it.
  private func addKeeping(of name: Name, _ origin: Origin, to disk: inout NixSet) {
    disk.add("destroy", to: .boolean(false), origin)
    disk.add("preCreateHook", to: .literal("[ -e /run/imagegen/format-\(name) ] || exit 0"), origin)
    disk.add("preMountHook", to: .literal("[ ! -e /run/imagegen/keep-\(name) ] || exit 0"), origin)
  }

  private static let signature = Origin.standard("disk.signature")

  /// What a disk without partitions holds, with the UUID by which it is known as its node's.
  private func signed(_ content: DiskPlan.Content, on disk: DiskPlan.Disk) -> NixSet {
    let words: [String] = DiskSignature(of: disk.name.value, on: owner).arguments(for: content)
    let arguments: [Sourced<String>] = words.map { Sourced($0, Self.signature) }
    var set: NixSet
    switch content {
    case .fileSystem(var system):
      system.arguments += arguments
      set = self.content(.fileSystem(system))
    case .encrypted(var luks):
      luks.arguments += arguments
      set = self.content(.encrypted(luks))
    case .physicalVolume:
      set = self.content(content)
      // disko has no arguments for pvcreate, and takes a physical volume that exists.
      let hook: String = "blkid \"$device\" || pvcreate \(words.joined(separator: " ")) \"$device\""
      set.add("preCreateHook", to: .literal(hook), Self.signature)
    case .swap, .arrayMember, .poolMember, .several:
      set = self.content(content)
      set.add("extraArgs", list: arguments)
    }
    return set
  }

  private func table(_ planned: [DiskPlan.Partition], _ origin: Origin, on disk: DiskPlan.Disk? = nil)
    -> NixSet
  {
    var partitions = NixSet()
    for partition in planned {
      let set: NixSet = self.partition(partition, at: disk?.source(of: partition) ?? partition.link)
      partitions.add(partition.name, to: .set(set), partition.size.origin)
    }
    var table = NixSet()
    table.add("type", to: .literal("gpt"), .standard("disk.table"))
    // Firmware that does not read GPT takes the first entry of the MBR; GRUB under BIOS wants to find the GPT there.
    if planned.contains(where: { $0.hybridType != nil }), !plan.firmware.value.hasBIOS {
      table.add("efiGptPartitionFirst", to: .boolean(false), .standard("disk.hybrid-mbr"))
    }
    table.add("partitions", to: .set(partitions), origin)
    return table
  }

  private func partition(_ partition: DiskPlan.Partition, at source: String) -> NixSet {
    var set = NixSet()
    // disko sorts by priority and then by name: numbers keep the plan's order whatever the names are.
    set.add("priority", to: .integer(partition.number), .standard("disk.order"))
    if case .allBut(let count) = partition.size.value {
      set.add("end", to: .literal("-" + Self.size(.bytes(count))), partition.size.origin)
    } else {
      set.add("size", partition.size.map { $0 == .rest ? "100%" : Self.size($0) })
    }
    set.add("type", to: .literal(partition.type.rawValue), .standard("disk.partition-type"))
    // udev escapes in lower case, disko in upper case.
    if source != partition.link
      || source.split(separator: "\\x").dropFirst().contains(where: {
        $0.prefix(2).contains(where: \.isLetter)
      })
    {
      set.add("device", to: .literal(source), .standard("disk.link"))
    }
    if let first = partition.attributes.first {
      set.add("attributes", to: .list(partition.attributes.map { .integer($0.value) }), first.origin)
    }
    if let type = partition.hybridType {
      var hybrid = NixSet()
      hybrid.add("mbrPartitionType", type)
      set.add("hybrid", set: hybrid)
    }
    if let content = partition.content {
      set.add("content", to: .set(self.content(content)), partition.size.origin)
    }
    return set
  }

  private func array(_ array: DiskPlan.RAIDArray) -> NixSet {
    var set = NixSet()
    let origin = array.redundancy.origin
    set.add("type", to: .literal("mdadm"), origin)
    set.add("level", to: .integer(array.level), origin)
    if let metadata = array.metadata {
      set.add("metadata", to: .literal(metadata), .standard("disk.array-metadata"))
    }
    let signature: [String] = DiskSignature.arguments(for: array, in: plan, on: owner)
    set.add("extraArgs", list: array.arguments + signature.map { Sourced($0, Self.signature) })
    if let content = array.content {
      set.add("content", to: .set(self.content(content)), origin)
    } else if !array.partitions.isEmpty {
      set.add("content", to: .set(table(array.partitions, origin)), origin)
    }
    return set
  }

  private func memory(_ system: DiskRequest.MemorySystem) -> NixSet {
    var set = NixSet()
    set.add("fsType", to: .literal("tmpfs"), system.mountPoint.origin)
    let size = system.size.map { [$0.map { "size=\($0.bytes)" }] } ?? []
    set.add("mountOptions", list: size + system.options)
    return set
  }

  private func group(_ group: DiskPlan.VolumeGroup) -> NixSet {
    var volumes = NixSet()
    for (index, volume) in group.volumes.enumerated() {
      var set = NixSet()
      set.add("priority", to: .integer(index + 1), .standard("disk.order"))
      set.add("size", volume.size.map { $0 == .rest ? "100%FREE" : Self.size($0) })
      if let kind = volume.kind { set.add("lvm_type", kind.map(\.rawValue)) }
      if let pool = volume.thinPool {
        set.add("lvm_type", to: .literal("thinlv"), pool.origin)
        set.add("pool", pool.map(\.description))
      }
      if let content = volume.content {
        set.add("content", to: .set(self.content(content)), volume.name.origin)
      }
      volumes.add(volume.name.value.description, to: .set(set), volume.name.origin)
    }
    var set = NixSet()
    set.add("type", to: .literal("lvm_vg"), group.name.origin)
    set.add("lvs", to: .set(volumes), group.name.origin)
    return set
  }

  // MARK: ZFS

  private func pool(_ pool: DiskPlan.Pool) -> NixSet {
    var datasets = NixSet()
    for dataset in pool.datasets {
      datasets.add(dataset.name.value, to: .set(self.dataset(dataset, of: pool)), dataset.name.origin)
    }
    var set = NixSet()
    set.add("type", to: .literal("zpool"), pool.name.origin)
    if !pool.devices.isEmpty {
      set.add("mode", "topology", set: topology(pool))
    } else if let redundancy = pool.redundancy, redundancy.value != .stripe {
      set.add("mode", redundancy.map(\.rawValue))
    }
    set.add("options", set: properties(pool.options))
    set.add("rootFsOptions", set: properties(pool.root.properties + encryption(of: pool.root)))
    if let place = pool.root.mountPoint { set.add("mountpoint", place) }
    set.add("mountOptions", list: pool.root.options)
    if let hook = hook(of: pool.root, named: pool.name.value.description) { set.add("postCreateHook", hook) }
    set.add("datasets", to: .set(datasets), pool.name.origin)
    return set
  }

  private func dataset(_ dataset: DiskPlan.Dataset, of pool: DiskPlan.Pool) -> NixSet {
    var options = properties(dataset.properties + encryption(of: dataset))
    if let quota = dataset.quota {
      options.add("quota", to: .literal(Self.size(.bytes(quota.value))), quota.origin)
    }
    var set = NixSet()
    set.add("type", to: .literal(dataset.size == nil ? "zfs_fs" : "zfs_volume"), dataset.name.origin)
    if let size = dataset.size { set.add("size", size.map { Self.size(.bytes($0)) }) }
    set.add("options", set: options)
    if let place = dataset.mountPoint { set.add("mountpoint", place) }
    set.add("mountOptions", list: dataset.options)
    if let hook = hook(of: dataset, named: "\(pool.name.value)/\(dataset.name.value)") {
      set.add("postCreateHook", hook)
    }
    if let content = dataset.content {
      set.add("content", to: .set(self.content(content)), dataset.name.origin)
    }
    return set
  }

  private func properties(_ properties: [DiskComposition.Property]) -> NixSet {
    var set = NixSet()
    for property in properties { set.add(property.key, property.value) }
    return set
  }

  /// The installer reads the passphrase from its memory; who starts the machine types it.
  private func encryption(of dataset: DiskPlan.Dataset) -> [DiskComposition.Property] {
    guard let secret = dataset.passphrase?.secret else { return [] }
    return [
      ("encryption", "aes-256-gcm"), ("keyformat", "passphrase"),
      ("keylocation", "file://" + DiskPlan.passphrasePath(of: secret.value)),
    ].map { DiskComposition.Property($0, Sourced($1, secret.origin)) }
  }

  /// What is done once the dataset is there. disko runs it at every call.
  private func hook(of dataset: DiskPlan.Dataset, named name: String) -> Sourced<String>? {
    var lines = dataset.snapshots.map { snapshot in
      let snapshot = "\(name)@\(snapshot.value)"
      return "zfs list -t snapshot \(snapshot) > /dev/null 2>&1 || zfs snapshot \(snapshot)"
    }
    if dataset.passphrase != nil { lines.append("zfs set keylocation=prompt \(name)") }
    guard let origin = dataset.snapshots.first?.origin ?? dataset.passphrase?.secret.origin else {
      return nil
    }
    return Sourced(lines.joined(separator: "\n"), origin)
  }

  private func topology(_ pool: DiskPlan.Pool) -> NixSet {
    var set = NixSet()
    set.add("type", to: .literal("topology"), pool.name.origin)
    let label = { (disk: Sourced<Name>) in
      plan.disks.first { $0.name.value == disk.value }?.label?.value ?? disk.value.description
    }
    for role in DiskComposition.Device.Role.allCases {
      let devices = pool.devices.filter { $0.role == role }
      guard let origin = devices.first?.disks.first?.origin else { continue }
      switch role {
      case .spare, .cache:
        set.add(role.rawValue, to: .literals(devices.flatMap { $0.disks.map(label) }), origin)
      case .data, .log, .dedup, .special:
        let vdevs = devices.map { device in
          var vdev = NixSet()
          if let redundancy = device.redundancy { vdev.add("mode", redundancy.map(\.rawValue)) }
          vdev.add("members", to: .literals(device.disks.map(label)), origin)
          return NixExpression.set(vdev)
        }
        set.add(role == .data ? "vdev" : role.rawValue, to: .list(vdevs), origin)
      }
    }
    return set
  }

  // MARK: Contents

  private func content(_ content: DiskPlan.Content) -> NixSet {
    var set = NixSet()
    switch content {
    case .fileSystem(let system): add(system, to: &set)
    case .physicalVolume(let group):
      set.add("type", to: .literal("lvm_pv"), origin)
      set.add("vg", to: .literal(group.value), origin)
    case .arrayMember(let array):
      set.add("type", to: .literal("mdraid"), origin)
      set.add("name", to: .literal(array.value), origin)
    case .poolMember(let pool):
      set.add("type", to: .literal("zfs"), origin)
      set.add("pool", to: .literal(pool.value), origin)
    case .swap(let swap): add(swap, to: &set)
    case .encrypted(let luks): add(luks, to: &set)
    case .several: break
    }
    return set
  }

  private func add(_ swap: DiskRequest.Swap, to set: inout NixSet) {
    set.add("type", to: .literal("swap"), swap.size.origin)
    if let discards = swap.discards { set.add("discardPolicy", discards) }
    if let priority = swap.priority { set.add("priority", to: .integer(priority.value), priority.origin) }
    if swap.isEncrypted.value {
      set.add("randomEncryption", to: .boolean(true), swap.isEncrypted.origin)
    }
    if swap.hibernates.value { set.add("resumeDevice", to: .boolean(true), swap.hibernates.origin) }
  }

  /// The passphrase is a file of the installer's; what asks for one at the console is NixOS, at every start.
  private func add(_ luks: DiskContent.LUKS, to set: inout NixSet) {
    let origin = luks.passphrase?.secret.origin ?? luks.name.origin
    set.add("type", to: .literal("luks"), origin)
    set.add("name", luks.name)
    if let secret = luks.passphrase?.secret {
      set.add("passwordFile", to: .literal(DiskPlan.passphrasePath(of: secret.value)), secret.origin)
    }
    if !luks.additional.isEmpty {
      let paths = luks.additional.map { DiskPlan.passphrasePath(of: $0.secret.value) }
      set.add("additionalKeyFiles", to: .literals(paths), origin)
    }
    set.add("extraFormatArgs", list: luks.arguments)
    var settings = NixSet()
    if let file = luks.keyFile { settings.add("keyFile", file) }
    if luks.discards.value { settings.add("allowDiscards", to: .boolean(true), luks.discards.origin) }
    set.add("settings", set: settings)
    if let content = luks.content { set.add("content", to: .set(self.content(content)), origin) }
  }

  private func add(_ system: DiskContent.FileSystem, to set: inout NixSet) {
    guard let btrfs = system.btrfs else {
      set.add("type", to: .literal("filesystem"), system.format.origin)
      set.add("format", system.format)
      set.add("extraArgs", list: system.arguments)
      if let place = system.mountPoint { set.add("mountpoint", place) }
      set.add("mountOptions", list: system.options)
      return
    }
    set.add("type", to: .literal("btrfs"), system.format.origin)
    let data = btrfs.redundancy.map { level in ["-d", level.value.rawValue].map { Sourced($0, level.origin) }
    }
    set.add("extraArgs", list: system.arguments + (data ?? []) + btrfs.devices)
    if let place = system.mountPoint { set.add("mountpoint", place) }
    set.add("mountOptions", list: system.options)
    set.add("swap", set: files(btrfs.swapFiles))
    var inner = NixSet()
    for subvolume in btrfs.subvolumes {
      var attributes = NixSet()
      if let place = subvolume.mountPoint { attributes.add("mountpoint", place) }
      attributes.add("mountOptions", list: subvolume.options)
      attributes.add("swap", set: files(subvolume.swapFiles))
      inner.add(subvolume.name.value, to: .set(attributes), subvolume.name.origin)
    }
    if !inner.isEmpty { set.add("subvolumes", to: .set(inner), origin) }
  }

  private func files(_ files: [DiskContent.SwapFile]) -> NixSet {
    var set = NixSet()
    for file in files {
      var attributes = NixSet()
      attributes.add("size", file.size.map { Self.size(.bytes($0)) })
      set.add(file.path.value, to: .set(attributes), file.path.origin)
    }
    return set
  }

  /// sgdisk's and LVM's suffixes are powers of 1024, as the plan's are.
  private static func size(_ size: DiskRequest.Volume.Size) -> String {
    guard case .bytes(let count) = size else { return "0" }
    for (suffix, shift) in [("G", UInt64(30)), ("M", 20), ("K", 10)] where count.bytes & (1 << shift - 1) == 0
    {
      return "\(count.bytes >> shift)\(suffix)"
    }
    return "\(count.bytes >> 10 + 1)K"
  }
}
