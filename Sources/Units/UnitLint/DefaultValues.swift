import SystemdUnits
import UnitGraphs

/// The defaults that units most often spell out (systemd.exec(5), systemd.kill(5), systemd.service(5)).
enum DefaultValues {
  /// Not User= and Group=: systemd takes a comment there for a part of the name, and the service fails.
  private static let values: [String: Substring] = [
    "KillMode": "control-group", "KillSignal": "SIGTERM", "Nice": "0", "OOMScoreAdjust": "0",
    "Restart": "no", "StandardOutput": "journal", "Type": "simple", "UMask": "0022",
  ]
  /// How the names of switches start that are off.
  private static let switches = [
    "DynamicUser", "LockPersonality", "MemoryDeny", "NoNewPrivileges", "Persistent", "Private", "Protect",
    "RemainAfterExit", "Restrict",
  ]

  /// Whether a unit gets what a line asks for even if systemd ignores the line. Quotes and a comment are not meant.
  static func applies(_ name: String, _ value: String, in unit: LoadedUnit) -> Bool {
    let words = value.prefix { $0 != "#" }.split { " \t\"'".contains($0) }
    guard let meant = words.first, words.count == 1 else { return false }
    let isDefault =
      values[name] == meant
      || switches.contains(where: name.hasPrefix) && ValueReading.boolean(String(meant)) == false
    // The line may take back another one, or what DynamicUser= implies.
    return isDefault && unit.hasFile && !unit.flag(.dynamicUser, false)
      && unit.settings.count <= LintChecks.maximum && unit.settings.count { $0.name == name } == 1
  }
}
