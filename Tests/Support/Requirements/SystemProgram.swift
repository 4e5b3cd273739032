internal import Host

/// Finds programs that may be in an sbin directory, which Debian leaves out of an ordinary user's `PATH`.
public enum SystemProgram {
  /// This process's `PATH`, followed by the sbin directories.
  public static let searchPath: String =
    (HostEnvironment.value("PATH") ?? "/usr/bin:/bin") + ":/usr/sbin:/sbin"

  /// Returns the path of a program, or `nil` if it is not installed.
  public static func find(_ name: String) -> String? {
    searchPath.split(separator: ":").lazy.compactMap { HostProgram.find("\($0)/\(name)") }.first
  }
}
