internal import Digests
internal import InstallerCalls

extension NodeTree {
  /// Renames a file or directory. If the destination is on another file system, it copies it durably and then removes it.
  func moveAcrossFileSystems(_ source: String, to destination: String) throws(InstallerError) {
    do throws(InstallerError) {
      return try rename(source, to: destination)
    } catch {
      guard error.errno == .otherDevice else { throw error }
    }
    let temporaryPath = NodePaths.hiddenSibling(of: destination, kind: "new")
    try removeTree(temporaryPath)
    do throws(InstallerError) {
      try copyTree(source, to: temporaryPath)
    } catch {
      try removeTree(temporaryPath)
      throw error
    }
    try syncAll(NodePaths.parent(of: destination))
    // A socket is not copied.
    if try status(temporaryPath) != nil { try rename(temporaryPath, to: destination) }
    try sync(NodePaths.parent(of: destination))
    try removeTree(source)
  }

  /// Returns whether two files have the same content, or two links the same target.
  ///
  /// Anything else is compared only by its kind and size.
  func contentsEqual(
    at path: String, status: NodeStatus, andAt otherPath: String, status otherStatus: NodeStatus
  ) throws(InstallerError) -> Bool {
    guard status.kind == otherStatus.kind, status.size == otherStatus.size else { return false }
    guard status.kind == .file else { return try link(path) == link(otherPath) }
    if status.device == otherStatus.device, status.inode == otherStatus.inode { return true }
    let digests = FileDigestCache()
    let digest = try digests.digest(of: path, status: status, in: self)
    return try digest == digests.digest(of: otherPath, status: otherStatus, in: self)
  }
}
