internal import InstallerCalls

/// Copies with the owners and modes of their originals. They are hard links where the file system allows that.
extension NodeTree {
  func copyTree(_ source: String, to path: String) throws(InstallerError) {
    guard let status = try status(source) else {
      throw InstallerError(failedTo: "read", path: source, errno: .missing)
    }
    switch status.kind {
    case .directory:
      try makeFolder(path, mode: 0o700)
      for name in try list(source) { try copyTree(source + "/" + name, to: path + "/" + name) }
      try setOwnerAndMode(ofDirectory: path, from: status)
    case .link: try makeLink(try link(source) ?? "", at: path)
    case .file: try linkOrCopyFile(source, status: status, to: path, isDurable: false)
    case .other: break
    }
  }

  func linkOrCopyFile(
    _ source: String, status: NodeStatus, to path: String, isDurable: Bool
  ) throws(InstallerError) {
    if linkFile(source, at: path) { return }
    try create(path, mode: status.mode, owner: (status.owner, status.group), isDurable: isDurable) {
      copy throws(InstallerError) in
      try readChunks(of: source) { piece throws(InstallerError) in try write(piece, to: copy, path) }
      _ = calls.changeTime(copy, status.modified)
    }
  }

  func setOwnerAndMode(ofDirectory path: String, from status: NodeStatus) throws(InstallerError) {
    try inFolder(path) { folder throws(InstallerError) in
      let result: Int32 = min(
        calls.changeOwner(folder, status.owner, status.group), calls.changeMode(folder, status.mode))
      if result < 0 { throw failure("change the owner of", path, NodeErrno(-result)) }
    }
  }
}
