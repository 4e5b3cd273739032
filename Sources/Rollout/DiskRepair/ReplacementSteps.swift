internal import FleetAccess
internal import FleetAccess
internal import Diagnostics
internal import DiskPlanning
internal import FleetModel
internal import NodeConnections

/// What makes a new disk of a lost one, and how large that has to be.
struct ReplacementSteps {
  typealias Obstacle = MirroredDisks.ReplacementError
  typealias Step = (step: DiskStep, text: String)

  /// Those that follow the partition table. Arrays come last: `status` shows them as degraded until all else is done.
  private(set) var steps: [Step] = []
  private(set) var minimumDiskBytes: UInt64
  /// The largest sectors with which the arrays stay as their file systems know them.
  private(set) var maximumSectorBytes = Int.max
  /// The kernel's name of a disk that has the arrays' data.
  private(set) var healthyDisk = ""

  private let disk: DiskPlan.Disk
  private let mirror: MirroredDisks
  private var joins: [Step] = []

  private static let changed =
    "restore `disk` as it was when the node was installed, but for devices and serial numbers"

  /// - Parameter espPlaces: Where the node's installation mounts ESPs.
  init(for disk: DiskPlan.Disk, of mirror: MirroredDisks, espMountPoints espPlaces: [String]) throws(Obstacle)
  {
    (self.disk, self.mirror) = (disk, mirror)
    let lastSector: UInt64 = disk.partitions.last?.sectors.upperBound ?? 0
    minimumDiskBytes = (lastSector + 1) * Geometry.sector
    var ownPlace: String?
    for partition in disk.partitions {
      switch partition.content {
      case nil: break
      case .arrayMember?: try join(partition)
      case .swap(let swap)?:
        let options = swap.mountOptions
        let step: DiskStep =
          swap.isEncrypted.value ? .randomSwap(partition.number) : .swap(partition.number, options: options)
        steps.append((step, "make partition \(partition.number) swap space in place of the lost one"))
      case .fileSystem(let system)? where partition.type == .efiSystem:
        ownPlace = try format(partition, system, espPlaces)
      case .encrypted? where partition.arrayName != nil:
        throw Obstacle(
          reason: "has LUKS below the array \(partition.arrayName ?? "")",
          help:
            "on the node, partition the disk, and use `cryptsetup luksFormat`, /etc/crypttab and `mdadm --add`"
        )
      default:
        throw Obstacle(
          reason:
            "keeps data in partition \(partition.name) of disk \(disk.name.value) that no array has a copy of",
          help: MirroredDisks.reinstallationHelp)
      }
    }
    // The second table, and the alignment before it.
    let mebibytes: UInt64 = (minimumDiskBytes + Self.mebibyte - 1) / Self.mebibyte
    minimumDiskBytes = mebibytes * Self.mebibyte + Self.secondTable
    addLoaders(directory: ownPlace ?? espPlaces.first ?? "/boot")
    steps += joins
  }

  private static let mebibyte: UInt64 = Geometry.alignment * Geometry.sector
  private static let secondTable: UInt64 = 33 * Geometry.sector

  private mutating func join(_ partition: DiskPlan.Partition) throws(Obstacle) {
    guard let array = mirror.array(of: partition), array.condition != .broken,
      let good = array.members.first(where: { $0.state == .working })?.disk
    else {
      throw Obstacle(
        reason: "has no working array \(partition.arrayName ?? "") to rebuild from",
        help: "look at /proc/mdstat on the node; if the data is lost, " + MirroredDisks.reinstallationHelp)
    }
    guard array.level != "raid0" else {
      throw Obstacle(
        reason: "has no copy of the data in array \(array.name)", help: MirroredDisks.reinstallationHelp)
    }
    if partition.size.value == .rest, partition.number == disk.partitions.count {
      // It has grown with the disks, which may be larger than the profile says.
      minimumDiskBytes = partition.sectors.lowerBound * Geometry.sector + array.memberBytes
    } else if partition.bytes < array.memberBytes {
      throw Obstacle(reason: "has a larger array \(array.name) than its profile", help: Self.changed)
    }
    (healthyDisk, maximumSectorBytes) = (good, min(maximumSectorBytes, array.sectorBytes))
    joins.append(
      (
        .join(partition.number, array: array.device),
        "add partition \(partition.number) to array \(array.name), which then rebuilds"
      ))
  }

  /// - Returns: Where it is mounted.
  private mutating func format(
    _ partition: DiskPlan.Partition, _ system: DiskPlan.FileSystem, _ places: [String]
  )
    throws(Obstacle) -> String
  {
    guard let debian = mirror.plan.debianMounts.first(where: { $0.planned.source == partition.link }),
      case (let mount, let place) = (debian.planned, debian.place), places.contains(place)
    else {
      throw Obstacle(
        reason: "was not installed with the ESP that its profile has on disk \(disk.name.value)",
        help: Self.changed)
    }
    steps.append(
      (
        .esp(
          partition.number, place: place, options: mount.options.joined(separator: ","), pass: mount.pass,
          arguments: system.arguments.map(\.value)),
        "format partition \(partition.number) as its ESP, and mount it at \(place) through /etc/fstab"
      ))
    return place
  }

  private mutating func addLoaders(directory: String) {
    let systems = disk.partitions.filter { $0.type == .efiSystem }
    if !systems.isEmpty { steps.append((.loader, "copy the boot loader and the kernels to the ESP")) }
    let biosDisks = mirror.plan.disks.filter { $0.partitions.contains { $0.type == .biosBoot } }
    if let index = biosDisks.firstIndex(where: { $0.name.value == disk.name.value }) {
      steps.append((.biosLoader(line: index + 1, directory: directory), "install GRUB for BIOS"))
    }
    for partition in systems {
      steps.append((.bootEntry(partition.number), "replace the lost disk's boot entry, under UEFI"))
    }
  }
}
