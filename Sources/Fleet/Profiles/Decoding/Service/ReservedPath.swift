/// Paths that are somebody else's to write.
enum ReservedPath {
  private static let unitDirectory: String = "/etc/systemd/system"
  private static let shareReference: String =
    #"see "Mount a network share" in the manual (apps/data-and-jobs.md)"#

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
    (unitDirectory, "reserved for units"), ("/run/systemd", "managed by systemd"),
  ]

  /// Why a file of a service cannot be there; `nil` when it can.
  static func owner(of path: String) -> String? {
    if files.contains(path) { return "managed by the system" }
    if ["/etc/imagegen/node", "/usr/local/bin/imagegen-install"].contains(path) {
      return "managed by imagegen"
    }
    return folders.first { path == $0.path || path.hasPrefix($0.path + "/") }?.reason
  }

  /// Returns the path at which a service may have the file of its `existing-unit`.
  static func path(ofUnit unit: String) -> String { unitDirectory + "/" + unit }

  /// Returns what to do instead of giving a service a file at a reserved path.
  static func advice(forFile path: String, of service: String) -> String {
    if path == "/etc/fstab" { return "give each mount a unit of its own; \(shareReference)" }
    guard let directory = [unitDirectory, "/run/systemd/system"].first(where: { path.hasPrefix($0 + "/") })
    else { return generalAdvice(for: path, of: service) }
    let name = String(path.dropFirst(directory.count + 1).prefix { $0 != "/" })
    if name.hasSuffix(".d"), Grammar.hasUnitSuffix(String(name.dropLast(2))) {
      return
        "remove the file, and put its directives under `unit` in the service that runs \(name.dropLast(2))"
    }
    guard ExistingUnit.name(name) == name else {
      return "use a path in /usr/local/lib/systemd/system for a unit that `existing-unit` cannot name"
    }
    let move = directory == unitDirectory ? "" : ", at \(Self.path(ofUnit: name))"
    return "put the file into a service with `existing-unit: \(name)`\(move); \(shareReference)"
  }

  /// Returns what to do instead of using a reserved path, whatever it was meant for.
  static func generalAdvice(for path: String, of service: String) -> String {
    path == "/etc/hosts"
      ? "remove it, and add the names to the host's own file, where a release keeps them"
      : "use a path in /etc/\(service), /opt or /srv"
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
