/// Tells the paths of data from those of logs, caches and temporary files. The generator and the installer share it.
public enum DataPath {
  private static let dispensableDirectories: [String] = [
    "/dev", "/proc", "/run", "/sys", "/tmp", "/var/cache", "/var/lock", "/var/log", "/var/run", "/var/tmp",
  ]

  /// Returns whether a service would miss what is written at this absolute path.
  public static func isForData(_ path: String) -> Bool {
    !dispensableDirectories.contains { (path + "/").hasPrefix($0 + "/") }
  }
}
