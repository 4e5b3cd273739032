internal import InstallerCalls

extension NodeTree {
  /// Returns the size, free space and mount flags of the file system that a path is on, or would be created on.
  func measureSpace(at path: String) throws(InstallerError) -> NodeSpace {
    var nearestDirectory = "."
    // Links are followed because the state of a dynamic user is behind one.
    for candidate in NodePaths.ancestors(of: path) + [path] {
      guard let realPath = try resolved(candidate), try status(realPath)?.kind == .directory else { break }
      nearestDirectory = realPath
    }
    return try inFolder(nearestDirectory) { directory throws(InstallerError) in
      switch calls.space(directory) {
      case .success(let space): return space
      case .failure(let errno):
        throw InstallerError(failedTo: "measure", path: nearestDirectory, errno: errno)
      }
    }
  }
}
