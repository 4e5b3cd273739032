internal import InstallerCalls

extension NodeTree {
  private static let networkFileSystems: [String] = ["cifs", "nfs", "nfs4", "smb3"]

  /// Returns the type of the file system that is mounted at an absolute path, or `nil` if none is (proc(5), mounts).
  func findFileSystemType(mountedAt path: String) throws(InstallerError) -> String? {
    let table = try read("proc/1/mounts", limit: 4 << 20) ?? []
    let rows = table.split(separator: ASCII.newline).map { row in
      row.split(separator: ASCII.space).map { String(decoding: $0, as: UTF8.self) }
    }
    return rows.last { $0.count > 3 && $0[1] == path }?[2]
  }

  /// Returns whether an NFS or CIFS share is mounted at an absolute path.
  func hasNetworkShare(mountedAt path: String) throws(InstallerError) -> Bool {
    try findFileSystemType(mountedAt: path).map(Self.networkFileSystems.contains) ?? false
  }
}
