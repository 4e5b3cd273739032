internal import InstallerCalls

extension NodeTree {
  /// Copies a file, a link or a whole directory with its owners and modes. Files become hard links where possible.
  func copyTree(_ source: String, to destination: String) throws(InstallerError) {
    guard let status = try status(source) else {
      throw InstallerError(failedTo: "read", path: source, errno: .missing)
    }
    switch status.kind {
    case .directory:
      try makeFolder(destination, mode: 0o700)
      for name in try list(source) { try copyTree(source + "/" + name, to: destination + "/" + name) }
      try setOwnerAndMode(ofDirectory: destination, from: status)
    case .link: try makeLink(try link(source) ?? "", at: destination)
    case .file: try linkOrCopyFile(source, status: status, to: destination, isDurable: false)
    case .other: break
    }
  }

  /// Creates a hard link to a file or, if that fails, a copy with the owner, mode and time of the file's status.
  func linkOrCopyFile(
    _ source: String, status: NodeStatus, to destination: String, isDurable: Bool
  ) throws(InstallerError) {
    if linkFile(source, at: destination) { return }
    try create(destination, mode: status.mode, owner: (status.owner, status.group), isDurable: isDurable) {
      copy throws(InstallerError) in
      try readChunks(of: source) { chunk throws(InstallerError) in try write(chunk, to: copy, destination) }
      _ = calls.changeTime(copy, status.modified)
    }
  }

  /// Gives a directory the owner, group and mode of a status.
  func setOwnerAndMode(ofDirectory path: String, from status: NodeStatus) throws(InstallerError) {
    try inFolder(path) { directory throws(InstallerError) in
      let ownerResult = calls.changeOwner(directory, status.owner, status.group)
      let modeResult = calls.changeMode(directory, status.mode)
      let result = min(ownerResult, modeResult)
      if result < 0 { throw failure("change the owner of", path, NodeErrno(-result)) }
    }
  }
}
