internal import Diagnostics
internal import DiskPlanning
internal import FleetAccess
internal import FleetModel
internal import NodeConnections

/// The steps that recreate the contents of a lost disk, and the requirements that the new disk must meet.
struct ReplacementSteps {
  typealias ReplacementError = MirroredDisks.ReplacementError

  /// An action on the new disk, with its description in the plan.
  struct Step: Sendable {
    let action: DiskStep
    let text: String
  }

  private static let mebibyte: UInt64 = Geometry.alignment * Geometry.sector
  private static let backupTableBytes: UInt64 = 33 * Geometry.sector
  private static let changedLayoutHelp: String =
    "restore `disk` as it was when the node was installed, but for devices and serial numbers"

  /// The steps after partitioning. Arrays come last, so `status` shows them as degraded until the rest is done.
  private(set) var steps: [Step] = []
  private(set) var minimumDiskBytes: UInt64
  /// The largest sector size that does not change the sector size that the arrays' file systems see.
  private(set) var maximumSectorBytes: Int = .max
  /// The kernel's name for a disk that holds the arrays' data.
  private(set) var healthyDisk: String = ""

  private let disk: DiskPlan.Disk
  private let mirror: MirroredDisks
  private var arraySteps: [Step] = []

  /// Plans the steps for each partition of the lost `disk`. Throws if a partition cannot be recreated.
  ///
  /// - Parameter espMountPoints: The paths at which the installed system mounts EFI system partitions (ESPs).
  init(for disk: DiskPlan.Disk, of mirror: MirroredDisks, espMountPoints: [String]) throws(ReplacementError) {
    self.disk = disk
    self.mirror = mirror
    let lastSector = disk.partitions.last?.sectors.upperBound ?? 0
    minimumDiskBytes = (lastSector + 1) * Geometry.sector
    var espMountPoint: String?
    for partition in disk.partitions {
      switch partition.content {
      case nil: break
      case .arrayMember?: try addArrayStep(for: partition)
      case .swap(let swap)?:
        let options = swap.mountOptions
        let action: DiskStep =
          swap.isEncrypted.value ? .randomSwap(partition.number) : .swap(partition.number, options: options)
        steps.append(
          Step(action: action, text: "make partition \(partition.number) swap space in place of the lost one")
        )
      case .fileSystem(let fileSystem)? where partition.type == .efiSystem:
        espMountPoint = try addESPStep(
          for: partition, fileSystem: fileSystem, installedMountPoints: espMountPoints)
      case .encrypted? where partition.arrayName != nil:
        throw ReplacementError(
          reason: "has LUKS below the array \(partition.arrayName ?? "")",
          help:
            "on the node, partition the disk, and use `cryptsetup luksFormat`, /etc/crypttab and `mdadm --add`"
        )
      default:
        throw ReplacementError(
          reason:
            "keeps data in partition \(partition.name) of disk \(disk.name.value) that no array has a copy of",
          help: MirroredDisks.reinstallationHelp)
      }
    }
    // Leave room for the backup partition table and the alignment before it.
    let mebibytes = (minimumDiskBytes + Self.mebibyte - 1) / Self.mebibyte
    minimumDiskBytes = mebibytes * Self.mebibyte + Self.backupTableBytes
    addBootLoaderSteps(bootDirectory: espMountPoint ?? espMountPoints.first ?? "/boot")
    steps += arraySteps
  }

  /// Plans to add a partition to its array, and updates the size requirements for the new disk.
  ///
  /// Throws if the array cannot be rebuilt onto the partition.
  private mutating func addArrayStep(for partition: DiskPlan.Partition) throws(ReplacementError) {
    guard let array = mirror.array(of: partition), array.condition != .broken,
      let workingDisk = array.members.first(where: { $0.state == .working })?.disk
    else {
      throw ReplacementError(
        reason: "has no working array \(partition.arrayName ?? "") to rebuild from",
        help: "look at /proc/mdstat on the node; if the data is lost, " + MirroredDisks.reinstallationHelp)
    }
    guard array.level != "raid0" else {
      throw ReplacementError(
        reason: "has no copy of the data in array \(array.name)", help: MirroredDisks.reinstallationHelp)
    }
    if partition.size.value == .rest, partition.number == disk.partitions.count {
      // The partition has grown with the disks, which may be larger than the profile says.
      minimumDiskBytes = partition.sectors.lowerBound * Geometry.sector + array.memberBytes
    } else if partition.bytes < array.memberBytes {
      throw ReplacementError(
        reason: "has a larger array \(array.name) than its profile", help: Self.changedLayoutHelp)
    }
    healthyDisk = workingDisk
    maximumSectorBytes = min(maximumSectorBytes, array.sectorBytes)
    arraySteps.append(
      Step(
        action: .join(partition.number, array: array.device),
        text: "add partition \(partition.number) to array \(array.name), which then rebuilds"))
  }

  /// Plans to format and mount an EFI system partition, and returns its mount point.
  ///
  /// Throws if the node was installed without that mount point.
  private mutating func addESPStep(
    for partition: DiskPlan.Partition, fileSystem: DiskPlan.FileSystem, installedMountPoints: [String]
  ) throws(ReplacementError) -> String {
    guard let mount = mirror.plan.debianMounts.first(where: { $0.planned.source == partition.link }),
      installedMountPoints.contains(mount.place)
    else {
      throw ReplacementError(
        reason: "was not installed with the ESP that its profile has on disk \(disk.name.value)",
        help: Self.changedLayoutHelp)
    }
    steps.append(
      Step(
        action: .esp(
          partition.number, place: mount.place, options: mount.planned.options.joined(separator: ","),
          pass: mount.planned.pass, arguments: fileSystem.arguments.map(\.value)),
        text:
          "format partition \(partition.number) as its ESP, and mount it at \(mount.place) through /etc/fstab"
      ))
    return mount.place
  }

  /// Plans the steps that make the new disk bootable under UEFI and BIOS, as far as the lost disk was.
  private mutating func addBootLoaderSteps(bootDirectory: String) {
    let efiPartitions = disk.partitions.filter { $0.type == .efiSystem }
    if !efiPartitions.isEmpty {
      steps.append(Step(action: .loader, text: "copy the boot loader and the kernels to the ESP"))
    }
    let biosDisks = mirror.plan.disks.filter { $0.partitions.contains { $0.type == .biosBoot } }
    if let index = biosDisks.firstIndex(where: { $0.name.value == disk.name.value }) {
      steps.append(
        Step(action: .biosLoader(line: index + 1, directory: bootDirectory), text: "install GRUB for BIOS"))
    }
    for partition in efiPartitions {
      steps.append(
        Step(action: .bootEntry(partition.number), text: "replace the lost disk's boot entry, under UEFI"))
    }
  }
}
