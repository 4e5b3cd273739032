internal import Diagnostics
public import FleetModel

/// How a plan is carried out on Debian: by an installation, and again for a disk that replaces a lost one.
extension DiskPlan {
  /// Whether a boot loader is written to this file system.
  public func isESP(_ mount: Mount) -> Bool {
    switch loader {
    case .none: false
    case .systemdBoot(let place): place == mount.mountPoint
    case .grub(let places): places.contains(mount.mountPoint)
    }
  }

  /// dpkg makes hard links in /boot, which FAT does not have.
  public func placeOnDebian(of mount: Mount) -> String {
    isESP(mount) && mount.mountPoint == "/boot" ? "/boot/efi" : mount.mountPoint
  }

  /// For fstab.
  public func swapOptions(_ swap: DiskRequest.Swap) -> String {
    let discards = swap.discards.map { $0.value == "both" ? ",discard" : ",discard=\($0.value)" } ?? ""
    return "defaults" + (swap.priority.map { ",pri=\($0.value)" } ?? "") + discards
  }
}

extension [DiskPlan.Partition] {
  /// What makes sgdisk create them.
  public var tableArguments: [String] {
    flatMap { part -> [String] in
      // In KiB, which holds for every sector size. The last one grows with a disk that is larger than planned.
      let isRest = part.size.value == .rest && part.number == count
      return [
        "--new=\(part.number):\(part.sectors.lowerBound / 2)K:\(isRest ? "0" : "+\(part.bytes >> 10)K")",
        "--typecode=\(part.number):\(part.type.rawValue)", "--change-name=\(part.number):\(part.label)",
      ] + part.attributes.map { "--attributes=\(part.number):set:\($0.value)" }
    }
  }
}
