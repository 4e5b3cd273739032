internal import Diagnostics
internal import DiskPlanning
internal import FleetModel

/// What NixOS needs to open a disk layout at boot, and disko does not set.
struct StorageOptions {
  let node: Node
  let plan: DiskPlan

  func add(to module: inout NixSet) {
    if let thin = plan.volumeGroups.lazy.flatMap(\.volumes).compactMap(\.thinPool).first {
      // The initrd checks thin pools before it opens them, with programs that it does not have otherwise.
      module.add(
        ["services", "lvm", "boot", "thin", "enable"], to: .boolean(true), thin.origin, startsGroup: true)
    }
    for path in earlyMounts {
      module.add(["fileSystems", path, "neededForBoot"], to: .boolean(true), .standard("nixos.early-mounts"))
    }
  }

  /// For data-disks.nix.
  var dataDisks: NixSet {
    let (disks, origin): (DataDisks, Origin) = (DataDisks(plan), .standard("disk.data-disks"))
    var (set, mounts): (NixSet, NixSet) = (NixSet(), NixSet())
    for mount in disks.mounts { mounts.add(mount.place, to: .literals(mount.addedOptions), origin) }
    set.add("mounts", set: mounts)
    set.add("encrypted", list: disks.encrypted.map { Sourced($0, origin) })
    return set
  }

  func add(toBoot set: inout NixSet) {
    if let array = plan.arrays.first {
      // mdadm's monitor does not start without somebody to tell.
      set.add(["swraid", "mdadmConf"], to: .literal("MAILADDR root\n"), array.redundancy.origin)
    }
    if let pool = plan.pools.first {
      // The pool is this machine's by its hostId: one that another machine has is not taken from it.
      set.add("zfs", "forceImportRoot", flag: false, pool.name.origin)
      if let folder = poolFolder {
        set.add(["zfs", "devNodes"], to: .literal(folder.value), folder.origin)
      }
    }
  }

  /// Where the pool's devices are looked for, if that is not where NixOS looks: disks without a serial number have no
  /// link in /dev/disk/by-id.
  private var poolFolder: Sourced<String>? {
    let devices = plan.disks.filter { disk in
      (disk.partitions.map(\.content) + [disk.content]).contains {
        if case .poolMember = $0 { true } else { false }
      }
    }.map(\.device)
    let folders = Set(devices.map { Self.folder(of: $0.value) })
    guard let first = devices.first(where: { Self.folder(of: $0.value) != "/dev/disk/by-id" }) else {
      return nil
    }
    return Sourced(folders.count == 1 ? Self.folder(of: first.value) : "/dev/disk/by-partuuid", first.origin)
  }

  private static func folder(of device: TargetPath) -> String {
    "/" + device.description.split(separator: "/").dropLast().joined(separator: "/")
  }

  /// What the initrd has to mount: activation reads the console's password, and only the initrd asks over ssh for the
  /// passphrase of a pool.
  private var earlyMounts: [String] {
    let paths = plan.mounts.map(\.mountPoint)
    let password = node.access.consolePassword?.path.description ?? ""
    let locked = plan.pools.filter { pool in ([pool.root] + pool.datasets).contains { $0.passphrase != nil } }
    return paths.filter { $0 != "/" }.filter { path in
      password.hasPrefix(path + "/")
        || node.disk?.unlocking?.way(.ssh) != nil
          && locked.contains { pool in ([pool.root] + pool.datasets).contains { $0.mountPoint?.value == path }
          }
    }
  }
}
