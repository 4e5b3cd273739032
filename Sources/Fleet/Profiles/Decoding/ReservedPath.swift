/// Paths that are somebody else's to write.
enum ReservedPath {
  private static let files: Set = [
    "/etc/passwd", "/etc/shadow", "/etc/group", "/etc/gshadow", "/etc/sudoers", "/etc/fstab", "/etc/hosts",
    "/etc/hostname",
    "/etc/machine-id", "/etc/os-release", "/etc/resolv.conf", "/etc/nsswitch.conf", "/etc/ld.so.preload",
  ]
  private static let folders: [(path: String, reason: String)] = [
    ("/proc", "managed by the kernel"), ("/sys", "managed by the kernel"), ("/dev", "managed by the kernel"),
    ("/run", "cleared at every boot"), ("/var/run", "cleared at every boot"),
    ("/var/lock", "cleared at every boot"),
    ("/tmp", "cleared automatically"), ("/nix", "managed by Nix"), ("/boot", "managed by the boot loader"),
    ("/etc/systemd/system", "reserved for units"), ("/run/systemd", "managed by systemd"),
  ]

  /// Why a file of a service cannot be there; `nil` when it can.
  static func owner(of path: String) -> String? {
    if files.contains(path) { return "managed by the system" }
    if ["/etc/imagegen/node", "/usr/local/bin/imagegen-install"].contains(path) {
      return "managed by imagegen"
    }
    return folders.first { path == $0.path || path.hasPrefix($0.path + "/") }?.reason
  }

  /// Returns why a secret cannot be at this path, or `nil` if it can.
  ///
  /// A root in memory often leaves /nix as the only disk, so only Nix's own directories there are reserved.
  static func owner(ofSecretPath path: String) -> String? {
    let parts = path.split(separator: "/")
    guard parts.count > 1, parts[0] == "nix" else { return owner(of: path) }
    return ["store", "var"].contains(parts[1]) || parts[1].hasPrefix(".") ? "managed by Nix" : nil
  }

  /// Directories below /var/lib or /run that others count on. systemd gives a directory to the service
  /// that asks for it, and takes one below /run away when that service stops.
  static func owner(ofDirectory path: String) -> String? {
    let taken: Set = [
      "private", "systemd", "dbus", "udev", "lock", "log", "user", "mount", "credentials", "machines",
      "nixos", "wrappers",
      "current-system", "booted-system", "initramfs", "sshd", "NetworkManager",
    ]
    let first = path.split(separator: "/").first.map(String.init) ?? path
    return taken.contains(first) ? "managed by the system" : nil
  }
}
