/// The directories in which systemd looks for units, in order of precedence (systemd.unit(5), "Unit File Load Path").
public enum UnitSearchPath {
  /// The directories of the system's manager.
  public static let system: [String] = [
    "/etc/systemd/system.control", "/run/systemd/system.control", "/run/systemd/transient",
    "/run/systemd/generator.early", "/etc/systemd/system", "/etc/systemd/system.attached",
    "/run/systemd/system", "/run/systemd/system.attached", "/run/systemd/generator",
    "/usr/local/lib/systemd/system", "/usr/lib/systemd/system", "/lib/systemd/system",
    "/run/systemd/generator.late",
  ]

  /// The directories that the managers of all users share.
  public static let user: [String] = [
    "/etc/xdg/systemd/user", "/etc/systemd/user", "/run/systemd/user", "/usr/local/share/systemd/user",
    "/usr/share/systemd/user", "/usr/local/lib/systemd/user", "/usr/lib/systemd/user",
  ]

  /// The place of a file in one of these directories.
  public struct Location: Sendable {
    /// The path below the directory, such as `a.service` or `a.service.d/limits.conf`.
    public let relativePath: String
    /// The position of the directory in its search path.
    public let rank: Int
    /// Whether the managers of users read the directory, and not that of the system.
    public let isForUsers: Bool

    /// Whether the file is in a subdirectory, as a drop-in is.
    public var isInSubdirectory: Bool { relativePath.utf8.contains(UInt8(ascii: "/")) }

    /// Finds the directory that contains an absolute path. Returns `nil` if systemd does not look for units there.
    public init?(ofFile path: String) {
      // Every file of every node comes here, and few have such a component.
      guard
        path.utf8.split(separator: UInt8(ascii: "/")).contains(where: { $0.elementsEqual("systemd".utf8) })
      else { return nil }
      for (directories, isForUsers) in [(UnitSearchPath.system, false), (UnitSearchPath.user, true)] {
        guard let rank = directories.firstIndex(where: { path.hasPrefix($0 + "/") }) else { continue }
        relativePath = String(path.dropFirst(directories[rank].count + 1))
        self.rank = rank
        self.isForUsers = isForUsers
        return
      }
      return nil
    }
  }
}
