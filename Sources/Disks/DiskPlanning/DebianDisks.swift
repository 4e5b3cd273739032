internal import Diagnostics
public import FleetModel

/// A mount of a disk plan as Debian has it: after an installation, in an image, and on a disk that replaces a lost one.
public struct DebianMount: Hashable, Sendable {
  public let planned: DiskPlan.Mount
  /// Where Debian mounts it.
  public let place: String
  /// Whether it gets the boot loader and the kernels.
  public let isESP: Bool
}

extension DiskPlan {
  /// Parents before children.
  public var debianMounts: [DebianMount] {
    let systems: [String] =
      switch loader {
      case .none: []
      case .systemdBoot(let place): [place]
      case .grub(let places): places
      }
    return mounts.map { mount in
      let isESP: Bool = systems.contains(mount.mountPoint)
      // dpkg makes hard links in /boot, which FAT does not have.
      let place: String = isESP && mount.mountPoint == "/boot" ? "/boot/efi" : mount.mountPoint
      return DebianMount(planned: mount, place: place, isESP: isESP)
    }
  }
}

extension DiskRequest.Swap {
  /// The fourth field of its line in fstab.
  public var mountOptions: String {
    let discard: String = discards.map { $0.value == "both" ? ",discard" : ",discard=\($0.value)" } ?? ""
    return "defaults" + (priority.map { ",pri=\($0.value)" } ?? "") + discard
  }
}

extension DiskPlan.Partition {
  /// Its type, label and attributes.
  public var sgdiskArguments: [String] {
    ["--typecode=\(number):\(type.rawValue)", "--change-name=\(number):\(label)"]
      + attributes.map { "--attributes=\(number):set:\($0.value)" }
  }
}

extension [DiskPlan.Partition] {
  /// What makes sgdisk create them on a real disk.
  public var tableArguments: [String] {
    flatMap { part -> [String] in
      // In KiB, which holds for every sector size. The last one grows with a disk that is larger than planned.
      let isRest: Bool = part.size.value == .rest && part.number == count
      let end: String = isRest ? "0" : "+\(part.bytes >> 10)K"
      return ["--new=\(part.number):\(part.sectors.lowerBound / 2)K:\(end)"] + part.sgdiskArguments
    }
  }
}
