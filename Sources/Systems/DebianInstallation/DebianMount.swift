package import DiskPlanning
package import FleetModel

/// A mount of a disk plan as Debian has it.
package struct DebianMount: Hashable, Sendable {
  package let planned: DiskPlan.Mount
  /// Where Debian mounts it.
  package let place: String
  /// Whether it gets the boot loader and the kernels.
  package let isESP: Bool
}

extension DiskPlan {
  /// Parents before children.
  package var debianMounts: [DebianMount] {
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
  package var mountOptions: String {
    let discard: String = discards.map { $0.value == "both" ? ",discard" : ",discard=\($0.value)" } ?? ""
    return "defaults" + (priority.map { ",pri=\($0.value)" } ?? "") + discard
  }
}
