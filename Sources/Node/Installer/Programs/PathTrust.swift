internal import InstallerCalls

/// Decides whether anyone but root and a service's own user can put code at a path.
struct PathTrust {
  /// These are mounted or emptied at boot, so their present content proves nothing.
  private static let temporaryDirectories: [String] = ["/tmp", "/var/tmp", "/dev/shm", "/run/user"]

  let files: PlannedFileSystem
  let accounts: Accounts
  let user: String

  /// Returns whether a path passes through a temporary directory, even if a name before a `..` does not exist yet.
  static func isTemporary(_ path: String) -> Bool {
    guard path.hasPrefix("/") else { return false }
    var directory = ""
    for name in path.components(separatedBy: "/") where !name.isEmpty && name != "." {
      directory = name == ".." ? NodePaths.ancestors(of: directory).last ?? "" : directory + "/" + name
      if temporaryDirectories.contains(directory) { return true }
    }
    return false
  }

  /// Returns whether an entry of a search path names a directory below the current one.
  static func isRelative(_ entry: String) -> Bool {
    !entry.isEmpty && !["/", "$ORIGIN", "${ORIGIN}"].contains { entry.hasPrefix($0) }
  }

  /// Returns how other users could plant code through an entry of a search path, or `nil` if they cannot.
  func risk(ofSearchEntry entry: String, expandedTo path: String) throws(InstallerError) -> String? {
    Self.isRelative(entry) ? "that depends on the directory in which it is started" : try risk(at: path)
  }

  /// Returns how other users could plant code at an absolute path, or `nil` if they cannot. It need not exist.
  func risk(at path: String) throws(InstallerError) -> String? {
    let location = try files.locate(path)
    if Self.isTemporary(path) || Self.isTemporary("/" + location.path) {
      return "other users can place files there"
    }
    for (path, status) in location.hostEntries {
      if let writer = otherWriter(of: status) { return "\(writer) can write to /\(path)" }
    }
    return nil
  }

  /// Describes someone other than root and the service's user who can write to a file, or returns `nil` if nobody can.
  private func otherWriter(of status: NodeStatus) -> String? {
    if status.mode & 0o002 != 0 { return "every user" }
    if status.owner != 0, status.owner != accounts.owner(named: user)?.user {
      return "user " + (accounts.name(ofUser: status.owner) ?? "\(status.owner)")
    }
    guard status.mode & 0o020 != 0 else { return nil }
    return accounts.members(ofGroup: status.group).first { $0 != "root" && $0 != user }.map { "user " + $0 }
  }
}
