internal import Diagnostics
internal import SystemdUnits

/// What a mount unit or a line of fstab mounts, and how systemd classes it (systemd.mount(5)).
struct Mount {
  private static let networkTypes: Set<Substring> = [
    "afs", "ceph", "cifs", "davfs", "gfs", "gfs2", "glusterfs", "lustre", "ncp", "ncpfs", "nfs", "nfs4",
    "ocfs2",
    "orangefs", "pvfs2", "smb3", "smbfs", "sshfs",
  ]
  /// The file systems that need a service to turn their quotas on.
  private static let typesWithQuotaService: Set<String> = ["ext2", "ext3", "ext4", "f2fs", "jfs", "reiserfs"]
  private static let quotaOptions: [String] = ["quota", "usrquota", "grpquota", "usrjquota", "grpjquota"]
  /// The places of the kernel's interfaces, which systemd mounts by itself.
  private static let interfacePaths: Set<String> = [
    "/dev", "/dev/console", "/dev/pts", "/dev/shm", "/proc", "/proc/kmsg", "/proc/sys",
    "/proc/sys/kernel/random/boot_id", "/run", "/sys", "/sys/firmware/efi/efivars", "/sys/fs/bpf",
    "/sys/fs/pstore",
    "/sys/fs/selinux", "/sys/fs/smackfs", "/sys/kernel/security",
  ]

  let source: String
  let path: String
  /// The type of the file system, which is empty if it is to be detected.
  let type: String
  var options: MountOptions

  var isNetwork: Bool { options.has("_netdev") || Self.networkTypes.contains(type.trimmingPrefix("fuse.")) }

  var isBind: Bool { ["bind", "rbind"].contains { type == $0 || options.has($0) } }

  /// Whether systemd refuses a unit for its place.
  var isKernelInterface: Bool {
    Self.interfacePaths.contains(path) || ["/run/host", "/sys/fs/cgroup"].contains(where: path.isAtOrBelow)
  }

  /// Whether it is there before the boot and stays during a shutdown, so that it gets no default dependencies.
  func outlivesSystem(in version: SystemdVersion) -> Bool {
    let trees =
      ["/dev", "/proc", "/run/initramfs", "/sys"] + (version.isAtLeast(254) ? ["/run/nextroot"] : [])
    return ["/", "/etc", "/usr"].contains(path) || trees.contains(where: path.isAtOrBelow)
      || options.has("x-initrd.mount")
  }

  /// Whether its source is a path that has to be mounted first.
  var needsMountsOfSource: Bool { source.hasPrefix("/") && (isBind || options.has("loop") || !isNetwork) }

  /// Whether it waits for its source to appear as a device.
  var needsDevice: Bool {
    source.isDevicePath && !isBind && path != "/" && !["/dev/root", "/dev/nfs"].contains(source)
  }

  /// Returns whether services check its quotas and turn them on.
  func needsQuotaServices(in version: SystemdVersion) -> Bool {
    guard version.isAtLeast(256) else {
      return !isBind && (type.isEmpty || Self.typesWithQuotaService.contains(type))
        && Self.quotaOptions.contains(where: options.has)
    }
    return Self.typesWithQuotaService.contains(type)
      && (Self.quotaOptions + ["prjquota"]).contains(where: options.has)
  }
}

extension String {
  var isDevicePath: Bool { hasPrefix("/dev/") || hasPrefix("/sys/") }

  /// The same absolute path without empty components and `.`.
  var simplifiedPath: String { "/" + pieces(at: "/").filter { $0 != "." }.joined(separator: "/") }

  /// Returns the name of the unit for this path, or `nil` if it has none.
  func unitName(_ type: UnitType) -> String? { UnitName(path: self, type: type)?.description }

  /// Returns the instance of a template for this path, or `nil` if it has none.
  func instance(of prefix: String, _ type: UnitType = .service) -> String? {
    UnitEscaping.escape(path: self).map { "\(prefix)@\($0).\(type.rawValue)" }
  }

  /// The target that stands between what provides this block device and what uses it.
  var blockDeviceTarget: String? { hasPrefix("/dev/") ? instance(of: "blockdev", .target) : nil }
}
