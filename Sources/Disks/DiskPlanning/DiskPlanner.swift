public import Diagnostics
public import FleetModel

/// Turns a request into partitions and volumes, or says why it cannot be.
public enum DiskPlanner {
  /// The plan of a request. There is one whenever nothing at error level was found.
  public static func plan(_ request: DiskRequest) -> Checked<DiskPlan> {
    var report = Report()
    let isCustom = request.layout.value == .custom
    if isCustom {
      checkComposition(request, &report)
    } else {
      checkLayout(request, &report)
      checkVolumes(request, &report)
      checkWholeDisks(request, &report)
    }
    report.merge(PlainSpaceCheck(request: request).report)
    checkPassphrases(request, &report)
    checkUnlocking(request, &report)
    checkBoot(request, &report)
    checkSwap(request, &report)
    checkDevices(request, &report)
    guard !report.hasErrors else { return Checked(nil, report) }
    let made = isCustom ? CompositionPlanner.plan(request) : Layout.plan(request)
    report.merge(made.report)
    guard let plan = made.value, !report.hasErrors else { return Checked(nil, report) }
    checkUse(of: plan, &report)
    checkKept(in: plan, &report)
    checkLoader(request, plan, &report)
    checkState(request, plan, &report)
    return Checked(report.hasErrors ? nil : plan, report)
  }
}

extension DiskRequest {
  /// The disks that the layout stands on: the first, and others that hold nothing of their own.
  var legs: [Disk] {
    ([first] + others.filter(isLeg)).map { disk in
      var leg: Disk = disk
      leg.content = nil
      return leg
    }
  }

  /// The other disks.
  var separateDisks: [Disk] { others.filter { !isLeg($0) } }

  /// To say that a disk belongs to the layout's own group or pool is the same as to say nothing.
  private func isLeg(_ disk: Disk) -> Bool {
    guard disk.volumes.isEmpty else { return false }
    switch disk.content {
    case nil: return true
    case .physicalVolume(let name)?: return hasVolumeGroup && name.value == volumeGroup.value.description
    case .poolMember(let name)?: return hasPool && name.value == volumeGroup.value.description
    default: return false
    }
  }

  /// How the layout's disks keep their data; `nil` for one disk, and for a volume group over several.
  var keeping: Sourced<Redundancy>? {
    switch layout.value {
    case .mirror: redundancy ?? Sourced(.raid1, .standard("disk.raid"))
    case .zfs, .btrfs: redundancy
    case .singleExt4, .lvm, .luksLVM, .custom: nil
    }
  }

  /// Whether the machine boots and runs on with a disk less.
  var isRedundant: Bool {
    legs.count > 1 && keeping != nil && keeping?.value != .stripe && keeping?.value != .raid0
  }

  /// Whether volumes are logical volumes.
  var hasVolumeGroup: Bool {
    switch layout.value {
    case .lvm, .luksLVM: true
    case .mirror: keeping?.value.isZFS == false
    case .singleExt4, .btrfs, .zfs, .custom: false
    }
  }

  /// Whether volumes are datasets.
  var hasPool: Bool { layout.value == .zfs || (layout.value == .mirror && keeping?.value.isZFS == true) }

  /// The passphrase of LUKS; `nil` where ZFS encrypts.
  var luksPassphrase: Encryption? { encryption.flatMap { $0.cipher.value == .luks ? $0 : nil } }

  /// Whether something is mounted at `/`, on a disk or in memory.
  var hasRoot: Bool {
    (layout.value == .custom ? mountedVolumes : volumes).contains { $0.mountPoint.value == "/" }
      || inMemory.contains { $0.mountPoint.value == "/" }
  }

  /// Whether volumes share one space.
  var isShared: Bool { layout.value == .btrfs || hasPool }

  /// Fixed sizes as written, the one that takes the rest behind them: the order disko makes them in.
  static func inOrder(_ volumes: [Volume]) -> [Volume] {
    volumes.filter { $0.size.value != .rest } + volumes.filter { $0.size.value == .rest }
  }
}

/// One pass over the disks.
struct Layout {
  private typealias Size = DiskRequest.Volume.Size

  let request: DiskRequest
  private var tables: [PartitionTable]
  private var arrays: [DiskPlan.RAIDArray] = []
  private let legs: Range<Int>
  private var report = Report()

  static func plan(_ request: DiskRequest) -> Checked<DiskPlan> {
    var layout = Layout(request)
    let plan = layout.plan()
    return Checked(plan, layout.report)
  }

  private init(_ request: DiskRequest) {
    self.request = request
    let disks = request.legs
    legs = 0..<disks.count
    tables = (disks + request.separateDisks).enumerated().map {
      PartitionTable($1, isFirst: $0 == 0)
    }
  }

  private mutating func plan() -> DiskPlan {
    addBoot()
    if !request.hasVolumeGroup { addSwap() }
    var groups: [DiskPlan.VolumeGroup] = []
    var pools: [DiskPlan.Pool] = []
    if request.hasVolumeGroup {
      groups = [volumeGroup()]
    } else if request.hasPool {
      pools = [pool()]
    } else if request.layout.value == .btrfs {
      addBtrfs()
    } else {
      addPartitions(of: request.volumes, to: 0, passphrase: request.luksPassphrase)
    }
    for (index, disk) in request.separateDisks.enumerated() {
      // These volumes are partitions, so they get LUKS even where ZFS encrypts the layout.
      var passphrase = disk.isEncrypted?.value == true ? request.encryption : nil
      passphrase?.cipher.value = .luks
      addPartitions(of: disk.volumes, to: legs.count + index, passphrase: passphrase)
    }
    let rest = tables.dropFirst().map(\.disk).sorted { $0.name.value < $1.name.value }
    return DiskPlan(
      firmware: request.firmware, disks: [tables[0].disk] + rest, arrays: arrays.sorted { $0.name < $1.name },
      volumeGroups: groups, pools: pools, generations: request.generations, inMemory: request.inMemory)
  }

  private static let rest = Sourced(Size.rest, .standard("disk.pv"))

  /// Disks that have what the machine boots from.
  private var bootLegs: Range<Int> { request.isRedundant ? legs : 0..<1 }

  /// Under UEFI the boot partition is the ESP. Under BIOS GRUB's image has a partition of its own, and
  /// /boot is a plain ext4 so that GRUB needs no LVM or other file system to find the kernel.
  ///
  /// Firmware knows no arrays: each disk of a redundant layout has an ESP of its own, and the loader is
  /// written to all. Under BIOS it is GRUB that reads /boot, an array whose superblock is behind the data.
  private mutating func addBoot() {
    let origin = request.firmware.origin
    let size = request.boot.map(Size.bytes)
    let firmware = request.firmware.value
    for index in bootLegs {
      if firmware.hasBIOS {
        let core = Sourced(Size.bytes(ByteCount(bytes: 1 << 20)), .standard("disk.bios-boot"))
        add("bios", .biosBoot, core, nil, to: index)
      }
      if firmware.hasUEFI {
        let place = index == 0 ? "/boot" : "/boot-\(tables[index].disk.name.value)"
        // Without umask every account could read the loader's random seed; without nofail a machine that lost
        // the disk would wait for its ESP, and then for somebody at the console.
        let system = DiskPlan.FileSystem(
          format: Sourced("vfat", origin), mountPoint: Sourced(place, origin),
          options: (["umask=0077"] + (request.isRedundant ? ["nofail"] : [])).map {
            Sourced($0, .standard("disk.esp-options"))
          })
        add("ESP", .efiSystem, size, .fileSystem(system), to: index)
      }
    }
    guard firmware == .bios else { return }
    let system = DiskPlan.FileSystem(
      format: Sourced("ext4", origin), mountPoint: Sourced("/boot", origin))
    addEverywhere("boot", .linux, size, .fileSystem(system), metadata: "1.0")
  }

  private mutating func addSwap() {
    guard let swap = request.swap else { return }
    // What is in memory is written there: it must be no plainer than the rest.
    let isPlain = request.luksPassphrase == nil || swap.isEncrypted.value
    addEverywhere(
      "swap", isPlain ? .swap : .luks, swap.size.map(Size.bytes),
      isPlain ? .swap(swap) : sealed(.swap(swap), "crypt-swap"), metadata: "1.2")
  }

  /// A partition, or an array of one on each disk where the machine must not need any of them.
  private mutating func addEverywhere(
    _ name: String, _ type: DiskPlan.PartitionType, _ size: Sourced<Size>, _ content: DiskPlan.Content?,
    metadata: String
  ) {
    guard request.isRedundant, let keeping = request.keeping else {
      return add(name, type, size, content, to: 0)
    }
    let member = DiskPlan.Content.arrayMember(array: keeping.map { _ in name })
    for index in legs { add(name, .raid, size, member, to: index) }
    addArray(name, keeping.map { _ in .raid1 }, metadata: metadata, content)
  }

  private mutating func addArray(
    _ name: String, _ redundancy: Sourced<DiskRequest.Redundancy>, metadata: String,
    _ content: DiskPlan.Content?
  ) {
    let members = legs.compactMap { tables[$0].disk.partitions.last?.bytes }
    let level = Self.level(redundancy.value)
    let each = Overhead.arrayData(in: members.min() ?? 0, metadata: metadata, level: level)
    arrays.append(
      DiskPlan.RAIDArray(
        name: name, level: level, metadata: metadata,
        members: legs.map { tables[$0].disk.name.value.description },
        bytes: Overhead.arrayBytes(redundancy.value, of: members.count, each: each), redundancy: redundancy,
        content: content))
  }

  static func level(_ redundancy: DiskRequest.Redundancy) -> Int {
    switch redundancy {
    case .raid5: 5
    case .raid6: 6
    case .raid10: 10
    case .raid0: 0
    case .raid1, .mirror, .raidz1, .raidz2, .raidz3, .stripe: 1
    }
  }

  /// Adds a partition for each volume, inside LUKS if there is a passphrase.
  private mutating func addPartitions(
    of volumes: [DiskRequest.Volume], to index: Int, passphrase: DiskRequest.Encryption?
  ) {
    for volume in DiskRequest.inOrder(volumes) {
      let system = DiskPlan.Content.fileSystem(volume.fileSystem)
      add(
        volume.name.value.description, passphrase == nil ? .linux : .luks, volume.size,
        sealed(system, "crypt-\(volume.name.value)", with: passphrase), to: index)
    }
  }

  /// Something inside LUKS, where the layout has a passphrase for it.
  private func sealed(_ content: DiskPlan.Content?, _ name: String) -> DiskPlan.Content? {
    sealed(content, name, with: request.luksPassphrase)
  }

  private func sealed(_ content: DiskPlan.Content?, _ name: String, with passphrase: DiskRequest.Encryption?)
    -> DiskPlan.Content?
  {
    guard let passphrase else { return content }
    return .encrypted(
      DiskContent.LUKS(
        name: Sourced(name, passphrase.secret.origin), passphrase: passphrase,
        // Free blocks are told to the disk: it shows how much is free, and keeps a solid state disk fast.
        discards: Sourced(true, .standard("disk.discards")), content: content))
  }

  /// The opened device's name for a disk of the layout.
  private func sealName(_ index: Int) -> String {
    index == 0 ? "crypt" : "crypt-\(tables[index].disk.name.value)"
  }

  /// disko makes disks in order of name, and a btrfs when all of its devices are there: on the last of them.
  private mutating func addBtrfs() {
    let holder = legs.max { tables[$0].disk.name.value < tables[$1].disk.name.value } ?? 0
    let isPlain = request.luksPassphrase == nil
    let type: DiskPlan.PartitionType = isPlain ? .linux : .luks
    var devices: [Sourced<String>] = []
    for index in legs where index != holder {
      add("btrfs", type, Self.rest, sealed(nil, sealName(index)), to: index)
      guard let link = tables[index].disk.partitions.last?.link else { continue }
      devices.append(tables[index].disk.device.map { _ in isPlain ? link : "/dev/mapper/\(sealName(index))" })
    }
    let origin = request.layout.origin
    let subvolumes = request.volumes.map { volume in
      DiskContent.Subvolume(
        name: volume.name.map(\.description), mountPoint: volume.mountPoint, options: volume.options)
    }
    let system = DiskPlan.FileSystem(
      format: Sourced("btrfs", origin), mountPoint: nil,
      arguments: [Sourced("-f", .standard("disk.btrfs-force"))],
      btrfs: DiskContent.Btrfs(
        subvolumes: subvolumes, redundancy: devices.isEmpty ? nil : request.redundancy, devices: devices))
    add("btrfs", type, Self.rest, sealed(.fileSystem(system), sealName(holder)), to: holder)
  }

  // MARK: Pools and groups

  private mutating func pool() -> DiskPlan.Pool {
    let name = request.volumeGroup
    for index in legs {
      let member = DiskPlan.Content.poolMember(pool: name.map(\.description))
      add(
        "zfs", request.luksPassphrase == nil ? .zfs : .luks, Self.rest, sealed(member, sealName(index)),
        to: index)
    }
    let header = request.luksPassphrase == nil ? 0 : Overhead.luks
    let members = legs.compactMap { tables[$0].disk.partitions.last?.bytes }.map { $0 - min($0, header) }
    let bytes = Overhead.poolData(in: members, request.keeping?.value)
    var free = bytes
    for volume in request.volumes {
      guard case .bytes(let count) = volume.size.value else { continue }
      if count.bytes > free { tooLarge(volume.name.value.description, volume.size, free: free) }
      free -= min(free, count.bytes)
    }
    return DiskPlan.Pool(
      name: name, redundancy: legs.count > 1 ? request.keeping : nil, bytes: bytes, devices: [],
      // Disks with sectors of 4096 bytes mostly say 512.
      options: [DiskComposition.Property("ashift", Sourced("12", Self.standard))], root: rootDataset,
      datasets: request.volumes.map(dataset))
  }

  private static let standard = Origin.standard("disk.pool")

  /// Nothing is mounted from the pool itself, and datasets are mounted by fstab alone.
  private var rootDataset: DiskPlan.Dataset {
    var root = DiskPlan.Dataset(name: request.volumeGroup.map(\.description), mountPoint: nil)
    root.properties = [
      ("acltype", "posixacl"), ("atime", "off"), ("compression", "lz4"), ("mountpoint", "none"),
      ("xattr", "sa"),
    ].map { DiskComposition.Property($0, Sourced($1, Self.standard)) }
    root.passphrase = request.encryption.flatMap { $0.cipher.value == .zfs ? $0 : nil }
    return root
  }

  private func dataset(_ volume: DiskRequest.Volume) -> DiskPlan.Dataset {
    var dataset = DiskPlan.Dataset(
      name: volume.name.map(\.description), mountPoint: volume.mountPoint, options: volume.options)
    dataset.properties = [DiskComposition.Property("mountpoint", Sourced("legacy", Self.standard))]
    if case .bytes(let quota) = volume.size.value { dataset.quota = volume.size.map { _ in quota } }
    return dataset
  }

  private func physicalVolume(_ disk: Int) -> DiskPlan.Content? {
    sealed(.physicalVolume(group: request.volumeGroup.map(\.description)), sealName(disk))
  }

  private mutating func volumeGroup() -> DiskPlan.VolumeGroup {
    let header = request.luksPassphrase == nil ? 0 : Overhead.luks
    var extents: UInt64 = 0
    let count = { (bytes: UInt64, stripe: UInt64) in
      Geometry.extents(in: bytes > header ? bytes - header : 0, stripe: stripe)
    }
    if let keeping = request.keeping {
      let member = DiskPlan.Content.arrayMember(array: keeping.map { _ in "data" })
      for index in legs { add("raid", .raid, Self.rest, member, to: index) }
      addArray("data", keeping, metadata: "1.2", physicalVolume(0))
      let disks = UInt64(Overhead.dataDisks(keeping.value, of: legs.count))
      extents = count(arrays.last?.bytes ?? 0, keeping.value == .raid1 ? 0 : disks * Overhead.chunk)
    } else {
      for index in legs {
        let isPlain = request.luksPassphrase == nil
        add(isPlain ? "pv" : "luks", isPlain ? .lvm : .luks, Self.rest, physicalVolume(index), to: index)
        extents += count(tables[index].disk.partitions.last?.bytes ?? 0, 0)
      }
    }
    return DiskPlan.VolumeGroup(name: request.volumeGroup, extents: extents, volumes: volumes(in: extents))
  }

  private mutating func volumes(in extents: UInt64) -> [DiskPlan.Volume] {
    var wanted = DiskRequest.inOrder(request.volumes).map {
      (name: $0.name, size: $0.size, content: DiskPlan.Content.fileSystem($0.fileSystem))
    }
    if let swap = request.swap, let name = Name("swap") {
      wanted.insert(
        (Sourced(name, swap.size.origin), swap.size.map(Size.bytes), .swap(swap)),
        at: 0)
    }
    var free = extents
    return wanted.compactMap { volume in
      let taken =
        switch volume.size.value {
        case .bytes(let count): count.bytes / Geometry.extent
        case .rest, .shared, .allBut: free
        }
      guard taken > 0, taken <= free else {
        tooLarge(volume.name.value.description, volume.size, free: free * Geometry.extent)
        return nil
      }
      free -= taken
      return DiskPlan.Volume(name: volume.name, size: volume.size, extents: taken, content: volume.content)
    }
  }

  // MARK: Partitions

  private mutating func add(
    _ name: String, _ type: DiskPlan.PartitionType, _ size: Sourced<Size>, _ content: DiskPlan.Content?,
    to index: Int
  ) {
    let partition = DiskComposition.Partition(
      name: Sourced(name, size.origin), type: Sourced(type, .standard("disk.partition-type")), size: size,
      content: content)
    if let finding = tables[index].add(partition) { report.add(finding) }
  }

  private mutating func tooLarge(_ name: String, _ size: Sourced<Size>, free: UInt64) {
    report.add(tables[0].tooLarge(name, size, free: free))
  }
}

extension DiskPlan {
  /// Where nixos-anywhere puts the passphrase in the installer, whose /run is memory.
  public static func passphrasePath(of secret: Name) -> String { "/run/imagegen/disk-keys/\(secret)" }
}

extension DiskRequest.Volume {
  fileprivate var fileSystem: DiskPlan.FileSystem {
    DiskPlan.FileSystem(format: format, mountPoint: mountPoint, options: options)
  }
}
