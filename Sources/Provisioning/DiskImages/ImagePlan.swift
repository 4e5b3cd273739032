internal import DebianInstallation
internal import Diagnostics
internal import DiskGuard
internal import DiskPlanning
internal import FleetModel

/// A node's disk plan with what an image needs besides: both boot loaders, since hypervisors differ in their default
/// firmware, and identifiers that are the same in every run.
struct ImagePlan {
  /// A partition or a disk that holds something.
  struct Volume {
    /// Its place among the disks.
    let disk: Int
    /// `nil` on a disk without a table.
    let partition: DiskPlan.Partition?
    /// In bytes.
    let offset: UInt64
    let bytes: UInt64
    let content: DiskContent
    /// What fstab says of it, if it is mounted.
    let mount: DebianMount?
    /// As blkid(8) prints it.
    let uuid: String
  }

  let plan: DiskPlan
  /// The first disk's ESP, from which GRUB also starts under BIOS.
  let esp: DiskPlan.Partition
  /// The first disk's BIOS boot partition.
  let bios: DiskPlan.Partition
  /// `FLEET/NODE`.
  let identity: String

  /// Between the table and the mark of an installation, which leaves the plan's partitions where they are.
  private static let gap: ClosedRange<UInt64> = 34...2039
  /// Holds two kernels and their initrds during an update.
  private static let addedESP = ByteCount(bytes: 256 << 20)

  init(_ node: Node, _ request: DiskRequest) throws(Obstacle) {
    guard var plan = DiskPlanner.plan(Self.withUEFI(request)).value else {
      throw Obstacle(
        "its layout has no room for an ESP of \(Self.addedESP), which every image has", request.layout.span,
        "add a partition `{size: \(Self.addedESP), type: esp, format: vfat, mount: /boot/efi}`")
    }
    let first: [DiskPlan.Partition] = plan.disks[0].partitions
    guard let esp = first.first(where: { Self.isESP($0.type, $0.content) }) else {
      throw Obstacle("its ESP is not on the first disk", request.layout.span, "move the ESP there")
    }
    if let planned = first.first(where: { $0.type == .biosBoot }) {
      bios = planned
    } else {
      var added: DiskPlan.Partition = esp
      (added.name, added.number, added.type) = ("imagegen-bios", first.count + 1, .biosBoot)
      (added.sectors, added.content, added.attributes) = (Self.gap, nil, [])
      plan.disks[0].partitions.append(added)
      bios = added
    }
    (self.plan, self.esp, identity) = (plan, esp, node.identity)
  }

  /// In the ready-made layouts the boot partition becomes the ESP, with the same sectors.
  private static func withUEFI(_ request: DiskRequest) -> DiskRequest {
    guard !request.firmware.value.hasUEFI else { return request }
    var request: DiskRequest = request
    request.firmware.value = .both
    guard request.layout.value == .custom,
      !request.partitions.contains(where: { isESP($0.type.value, $0.content) })
    else { return request }
    let origin: Origin = request.firmware.origin
    let system = DiskContent.FileSystem(
      format: Sourced("vfat", origin), mountPoint: Sourced("/boot/efi", origin),
      options: [Sourced("umask=0077", origin)])
    // The last partition stays the last, and grows.
    request.partitions.insert(
      DiskComposition.Partition(
        name: Sourced("imagegen-ESP", origin), type: Sourced(.efiSystem, origin),
        size: Sourced(.bytes(addedESP), origin), content: .fileSystem(system)),
      at: max(request.partitions.count - 1, 0))
    return request
  }

  private static func isESP(_ type: DiskPlan.PartitionType, _ content: DiskContent?) -> Bool {
    guard type == .efiSystem, case .fileSystem(let system)? = content else { return false }
    return system.mountPoint != nil
  }

  /// In order of disk and number.
  var volumes: [Volume] {
    let mounts: [DebianMount] = plan.debianMounts
    var found: [Volume] = []
    for (index, disk) in plan.disks.enumerated() {
      for partition in disk.partitions.map(Optional.some) + [nil] {
        guard let content = partition == nil ? disk.content : partition?.content else { continue }
        let source: String = partition.map(disk.source) ?? disk.device.value.description
        var id: String = uuid("content", of: index, partition)
        if case .fileSystem(let system) = content, ImageFileSystem(rawValue: system.format.value) == .vfat {
          id = "\(id.prefix(4))-\(id.dropFirst(4).prefix(4))".uppercased()
        }
        found.append(
          Volume(
            disk: index, partition: partition, offset: (partition?.sectors.lowerBound ?? 0) * Geometry.sector,
            bytes: partition?.bytes ?? disk.size.value.bytes, content: content,
            mount: mounts.first { $0.planned.source == source }, uuid: id))
      }
    }
    return found
  }

  /// The UUID of something of a disk or of its partition.
  func uuid(_ purpose: String, of disk: Int, _ partition: DiskPlan.Partition? = nil) -> String {
    DiskSignature.uuid(
      of: purpose, on: identity, disk: plan.disks[disk].name.value, partition: partition?.number ?? 0)
  }
}
