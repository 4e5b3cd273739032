internal import Artifacts

/// What a service's file means at a path where the operating system reads it, whether or not a service does too.
enum SystemFileMeaning {
  /// Files and directories that decide who can log in or become root, or how the node is reached.
  private static let accessPaths: [String] = [
    "/etc/doas.conf", "/etc/netplan", "/etc/network", "/etc/nftables.conf", "/etc/nftables.d", "/etc/pam.d",
    "/etc/polkit-1", "/etc/security", "/etc/ssh/authorized_keys.d", "/etc/ssh/sshd_config",
    "/etc/ssh/sshd_config.d", "/etc/sudoers.d", "/etc/systemd/network", "/etc/sysusers.d",
  ]
  /// Files and directories with settings of the kernel, which are applied at boot.
  private static let kernelPaths: [String] = [
    "/etc/default/grub", "/etc/default/grub.d", "/etc/modprobe.d", "/etc/modules", "/etc/modules-load.d",
    "/etc/sysctl.conf", "/etc/sysctl.d",
  ]

  /// Returns `nil` for a path that only services read.
  static func meaning(of path: String) -> ChangeMeaning? {
    let contains = { (systemPath: String) in
      path.hasPrefix(systemPath) && (path == systemPath || path.hasPrefix(systemPath + "/"))
    }
    if accessPaths.contains(where: contains) || path.hasSuffix("/.ssh/authorized_keys") {
      return ChangeMeaning(.port, "\(path) may change who can reach the node, log in or become root")
    }
    guard kernelPaths.contains(where: contains) else { return nil }
    return ChangeMeaning(
      .reboot, "\(path) changes settings of the kernel; takes full effect at the next boot")
  }
}
