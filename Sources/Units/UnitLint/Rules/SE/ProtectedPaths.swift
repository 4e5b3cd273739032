import Diagnostics
import SystemdUnits
import UnitGraphs

/// The paths that a setting of the sandbox mounts over, in systemd 252 to 257. Of two mounts at one path, the stricter wins.
struct ProtectedPaths {
  /// The setting, as a message names it.
  let setting: String
  /// A deeper path can be made writable.
  var readOnly: [String] = []
  /// So is everything below them.
  var hidden: [String] = []

  static let homes: [String] = ["/home", "/root", "/run/user"]

  static func all(of item: UnitCase) -> [ProtectedPaths] {
    let unit: LoadedUnit = item.unit
    let isDynamic: Bool = unit.flag(.dynamicUser, false)
    let switched: [ProtectedPaths] = keys.compactMap { key in
      // DynamicUser= makes ProtectSystem= strict, whatever the unit says.
      guard let value = unit.value(key), !(isDynamic && key == .protectSystem) else { return nil }
      let (readOnly, hidden) = mounts(key, ValueReading.boolean(value) == true ? "yes" : value)
      return ProtectedPaths(setting: "\(key.rawValue)=\(value)", readOnly: readOnly, hidden: hidden)
    }
    return switched + [
      ProtectedPaths(setting: "ReadOnlyPaths=", readOnly: item.paths(.readOnlyPaths).map { plain($0.path) }),
      ProtectedPaths(
        setting: "InaccessiblePaths=", hidden: item.paths(.inaccessiblePaths).map { plain($0.path) }),
    ]
  }

  /// A path without repeated slashes, and without one at its end.
  static func plain(_ path: String) -> String {
    (path.hasPrefix("/") ? "/" : "") + path.pieces(at: "/").joined(separator: "/")
  }

  private static let keys: [SettingKey] = [
    .protectSystem, .protectHome, .protectKernelTunables, .protectKernelModules, .protectKernelLogs,
    .protectControlGroups, .protectHostname, .dynamicUser,
  ]

  private static func mounts(_ key: SettingKey, _ value: String) -> (readOnly: [String], hidden: [String]) {
    switch (key, value) {
    case (.protectSystem, "yes"): (["/usr", "/boot", "/efi"], [])
    case (.protectSystem, "full"): (["/usr", "/boot", "/efi", "/etc"], [])
    case (.protectSystem, "strict"): (["/"], [])
    case (.protectHome, "read-only"): (homes, [])
    case (.protectHome, "yes"), (.protectHome, "tmpfs"): ([], homes)
    case (.protectKernelTunables, "yes"): (tunables, ["/proc/kallsyms", "/proc/kcore"])
    case (.protectKernelModules, "yes"): ([], ["/lib/modules", "/usr/lib/modules"])
    case (.protectKernelLogs, "yes"): ([], ["/dev/kmsg", "/proc/kmsg"])
    case (.protectControlGroups, "yes"), (.protectControlGroups, "strict"): (["/sys/fs/cgroup"], [])
    case (.protectHostname, "yes"): (["/proc/sys/kernel/domainname", "/proc/sys/kernel/hostname"], [])
    case (.dynamicUser, "yes"): (["/"] + homes, [])
    default: ([], [])
    }
  }

  private static let tunables: [String] = [
    "/proc/acpi", "/proc/apm", "/proc/asound", "/proc/bus", "/proc/fs", "/proc/irq", "/proc/latency_stats",
    "/proc/mtrr", "/proc/scsi", "/proc/sys", "/proc/sysrq-trigger", "/proc/timer_stats", "/sys",
    "/sys/fs/bpf",
    "/sys/kernel/debug", "/sys/kernel/tracing",
  ]
}
