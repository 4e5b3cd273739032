package import Diagnostics
internal import DiskPlanning
package import FleetModel

/// Something in a profile that the Debian installer cannot make, or that Debian could not boot.
package struct Obstacle: Error {
  package let reason: String
  package let span: Span?
  package let help: String

  package init(_ reason: String, _ span: Span?, _ help: String) {
    (self.reason, self.span, self.help) = (reason, span, help)
  }

  /// `nil` for a node with a processor that imagegen makes systems for.
  package init?(architectureOf node: Node) {
    let architecture: Sourced<Architecture> = node.target.architecture
    guard architecture.value != .x86_64 else { return nil }
    self.init(
      "it is \(architecture.value.rawValue), and imagegen makes Debian only for x86_64", architecture.span,
      "create it from a cloud's image with `outputs+: [cloud-init]`, then run `\(imagegen: .deploy)`")
  }

  /// Returns `nil` unless the volume is the root, and too small for Debian.
  init?(sizeOf volume: DiskRequest.Volume) {
    guard volume.mountPoint.value == "/", case .bytes(let size) = volume.size.value, size.bytes < 1536 << 20
    else { return nil }
    self.init("Debian does not fit into \(size)", volume.size.span, "give the root 4GiB or more")
  }

  /// Returns the warning that the node will not install itself from the network.
  func warning(for node: Node) -> Diagnostic {
    Diagnostic(
      SystemRules.notInstallable, "\(node.name.value) will not install itself: \(reason)",
      at: span ?? node.name.span, help: help + ", or install the node yourself",
      node: node.name.value.description)
  }

  static func all(_ node: Node, _ request: DiskRequest, _ plan: DiskPlan) -> [Obstacle] {
    var found: [Obstacle] = [Obstacle(architectureOf: node)].compactMap(\.self)
    func add(_ reason: String, _ span: Span?, _ help: String) { found.append(Obstacle(reason, span, help)) }
    let layout = request.layout.span
    func volume(at mountPoint: String) -> DiskRequest.Volume? {
      request.mountedVolumes.first { $0.mountPoint.value == mountPoint }
    }
    if case .nixos = node.netboot.image?.value {
      add("it boots a NixOS image", node.netboot.image?.span, "remove `image` from `netboot`")
    }
    if node.access.authorizedKeys.isEmpty {
      add("no key could log in to it", node.name.span, "add `access: {authorized-keys: […]}`")
    }
    if node.links.allSatisfy({ $0.networks.isEmpty }) {
      add("it would have no address", node.name.span, "add `addresses`, with `dhcp` if a server gives one")
    } else if node.links.allSatisfy({ if case .unmanaged = $0.kind { true } else { false } }) {
      add("it would not know its network card", node.name.span, "add `mac`, with the card's address")
    } else if let name = node.links.lazy.compactMap(\.interfaceName).first {
      add("its installer knows a card only by its address", name.span, "write `mac` in place of `interface`")
    }
    for mount in plan.mounts {
      if mount.mountPoint == "/etc" {
        add(
          "Debian needs /etc on the root file system", volume(at: "/etc")?.mountPoint.span ?? layout,
          "remove that volume")
      }
      // The initrd mounts the root without the options of fstab, and these cannot be changed afterwards.
      guard mount.mountPoint == "/",
        let option = mount.options.first(where: {
          $0.hasPrefix("data=") || $0.contains("quota") && mount.format == "xfs"
        })
      else { continue }
      let span = volume(at: "/")?.options.first { $0.value == option }?.span
      add("Debian cannot mount the root with \(option)", span ?? layout, "use the option on another volume")
    }
    found += request.volumes.compactMap(Obstacle.init(sizeOf:))
    if request.layout.value == .mirror, !plan.pools.isEmpty, let raid = request.redundancy {
      add("Debian's kernel has no ZFS", raid.span, "set `raid: raid1`, and give the volumes sizes")
    } else if !plan.pools.isEmpty {
      add("Debian's kernel has no ZFS", layout, "use the layout mirror, lvm or btrfs")
    }
    if plan.firmware.value == .none {
      add("its disk has no boot loader", plan.firmware.span, "set `firmware` to uefi, bios or both")
    }
    if plan.disks.first?.partitions.isEmpty ?? true {
      add(
        "its first disk has no partition table in which to record the pending installation", layout,
        "add partitions")
    }
    for system in plan.inMemory
    where ["/", "/etc", "/usr", "/var", "/var/lib"].contains(system.mountPoint.value) {
      add("Debian needs \(system.mountPoint.value) on a disk", system.mountPoint.span, "add a volume for it")
    }
    if request.layout.value == .custom,
      plan.mounts.contains(where: { $0.mountPoint == "/boot" && $0.format == "vfat" })
    {
      add(
        "dpkg cannot update kernels on FAT", volume(at: "/boot")?.mountPoint.span ?? layout,
        "mount the ESP at /boot/efi")
    }
    if let way = request.unlocking?.ways.first {
      add(
        "unlocking by \(way.value.rawValue) is only available on NixOS", way.span, "unlock it at the console")
    }
    if let type = plan.partitions.compactMap(\.hybridType).first {
      add("a hybrid MBR is only available on NixOS", type.span, "remove it")
    }
    for disk in plan.disks where disk.isNamedBySerial {
      guard case .swap(let swap)? = disk.content, swap.isEncrypted.value else { continue }
      add(
        "every boot must find the encrypted swap space on disk \(disk.name.value), which has no UUID",
        disk.device.span, "add its `device`")
    }
    for content in plan.contents {
      if case .encrypted(let luks) = content, let file = luks.keyFile {
        add("a key file is only available on NixOS", file.span, "use a secret")
      }
      if case .fileSystem(let system)? = content.innermost, LayoutScript.formats[system.format.value] == nil {
        add(
          "the installer cannot create \(system.format.value)", system.format.span, "use ext4, xfs or btrfs")
      }
    }
    return found
  }
}
