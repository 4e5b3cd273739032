internal import Diagnostics
internal import FleetModel

extension DiskPlan {
  /// What starts the system from these disks.
  public enum BootLoader: Hashable, Sendable {
    /// Nothing: kernel and initrd come from elsewhere.
    case none
    /// It knows one ESP, which is a plain partition and holds the kernels.
    case systemdBoot(mountPoint: String)
    /// It is written to each of these ESPs, and to the BIOS boot partitions that there are.
    case grub(mountPoints: [String])
  }

  /// The loader that can read these disks.
  public var loader: BootLoader {
    let systems = efiSystems
    let mountPoints = systems.map(\.mountPoint).reduce(into: [String]()) {
      if !$0.contains($1) { $0.append($1) }
    }
    switch firmware.value {
    case .none: return .none
    case .uefi where mountPoints.count == 1 && !systems[0].isOnArray:
      return .systemdBoot(mountPoint: mountPoints[0])
    case .uefi, .bios, .both: return .grub(mountPoints: firmware.value.hasUEFI ? mountPoints : [])
    }
  }

  /// An EFI system partition that is mounted.
  struct EFISystem {
    var partition: Partition
    var mountPoint: String
    var isOnArray: Bool
  }

  /// In order of disk.
  var efiSystems: [EFISystem] {
    partitions.filter { $0.type == .efiSystem }.compactMap { partition in
      switch partition.content {
      case .fileSystem(let system):
        return system.mountPoint.map {
          EFISystem(partition: partition, mountPoint: $0.value, isOnArray: false)
        }
      case .arrayMember(let name):
        guard case .fileSystem(let system)? = arrays.first(where: { $0.name == name.value })?.content,
          let place = system.mountPoint
        else { return nil }
        return EFISystem(partition: partition, mountPoint: place.value, isOnArray: true)
      default: return nil
      }
    }
  }
}

extension DiskPlanner {
  /// Whether the firmware finds a loader, and the loader its kernels.
  static func checkLoader(_ request: DiskRequest, _ plan: DiskPlan, _ report: inout Report) {
    guard request.layout.value == .custom, request.firmware.value != .none else { return }
    func unbootable(_ message: String, _ span: Span?, _ help: String) {
      report.add(Diagnostic(.unbootable, message, at: span ?? request.layout.span, help: help))
    }
    let firmware = request.firmware
    let systems = plan.efiSystems
    if firmware.value.hasUEFI, systems.isEmpty {
      unbootable(
        "no partition of type esp is mounted, so UEFI finds no boot loader", firmware.span,
        request.isForNixOS
          ? "add a partition `{size: 512MiB, type: esp, format: vfat, mount: /boot}`, or set `firmware: none`"
          : "add a partition `{size: 512MiB, type: esp, format: vfat, mount: /boot/efi}`")
    }
    if firmware.value.hasBIOS, !plan.partitions.contains(where: { $0.type == .biosBoot }) {
      unbootable(
        "no partition has type bios, so GRUB has no place for its image", firmware.span,
        "add a partition `{size: 1MiB, type: bios}`")
    }
    for system in systems {
      guard let held = plan.heldFileSystem(of: system) else { continue }
      if held.format.value != "vfat" {
        unbootable(
          "UEFI cannot read \(held.format.value) on \(system.partition.name)", held.format.span,
          "use `format: vfat` for partitions of type esp")
      }
    }
    for array in plan.arrays where array.metadata != "1.0" {
      if let system = systems.first(where: { $0.isOnArray && plan.holds(array, $0) }) {
        unbootable(
          "UEFI cannot read \(system.partition.name): superblocks of array \(array.name) are in front of its data",
          array.redundancy.span, "set `metadata: \"1.0\"` for the array")
      }
    }
    if let system = plan.kernelSystem {
      checkBootSize(
        system.partition.size.map { _ in ByteCount(bytes: system.partition.bytes) }, of: request, &report)
    } else if let reason = plan.unreadableKernel {
      unbootable(
        "GRUB cannot read the kernels: \(reason.text)", reason.span,
        "add a file system for /boot on a plain partition, such as `{size: 1GiB, format: ext4, mount: /boot}`"
      )
    }
  }
}

extension DiskPlan {
  fileprivate func heldFileSystem(of system: EFISystem) -> FileSystem? {
    var content = system.partition.content
    if case .arrayMember(let name)? = content { content = arrays.first { $0.name == name.value }?.content }
    if case .fileSystem(let held)? = content { return held }
    return nil
  }

  fileprivate func holds(_ array: RAIDArray, _ system: EFISystem) -> Bool {
    if case .arrayMember(let name)? = system.partition.content { name.value == array.name } else { false }
  }

  /// The ESP that kernels are written to; `nil` where they are on another file system.
  fileprivate var kernelSystem: EFISystem? {
    if case .systemdBoot = loader { return efiSystems.first }
    return efiSystems.first { $0.mountPoint == "/boot" }
  }

  /// Why GRUB does not read the file system with /boot; `nil` where it does.
  fileprivate var unreadableKernel: (text: String, span: Span?)? {
    let places = mounts.filter { $0.mountPoint == "/" || $0.mountPoint == "/boot" }
    guard let place = places.last else { return nil }
    if ["zfs", "tmpfs"].contains(place.format) {
      return ("\(place.mountPoint) is \(place.format)", nil)
    }
    for content in contents {
      guard case .encrypted(let luks) = content, place.source == "/dev/mapper/\(luks.name.value)" else {
        continue
      }
      return ("\(place.mountPoint) is encrypted", luks.name.span)
    }
    for group in volumeGroups {
      let extentsOf = group.volumes.first { place.source == "/dev/\(group.name.value)/\($0.name.value)" }
      guard let volume = extentsOf else { continue }
      if let pool = volume.thinPool {
        return ("\(place.mountPoint) is in thin pool \(pool.value)", pool.span)
      }
      let isEncrypted = contents.contains { content in
        guard case .encrypted = content, case .physicalVolume(let name)? = content.innermost else {
          return false
        }
        return name.value == group.name.value.description
      }
      if isEncrypted { return ("volume group \(group.name.value) is encrypted", volume.name.span) }
    }
    return nil
  }
}
