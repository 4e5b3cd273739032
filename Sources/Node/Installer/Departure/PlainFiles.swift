internal import Bundles
internal import InstallerCalls

/// Replaces links into a release with the files that they lead to.
struct PlainFiles {
  let tree: NodeTree
  let release: InstalledRelease

  /// Replaces the release's link at a path with a copy of its file or directory. Anything else at the path is left alone.
  ///
  /// If `content` is given, a file gets that instead of its stored content.
  func replaceLink(at path: String, content: [UInt8]? = nil) throws(InstallerError) {
    guard try tree.hasDirectories(above: path) else { return }
    let isLinked = try tree.link(path) == NodePaths.linkTarget(for: path)
    if release.treeLinks.contains(path),
      try tree.status(NodePaths.stored(path, in: release.id))?.kind != .file
    {
      try replaceDirectoryLink(at: path, isStillLinked: isLinked)
    } else if isLinked {
      try copyFile(path, to: path, content: content)
    }
  }

  /// Copies a file of the release, with its mode and owner, to a path whose directory exists.
  ///
  /// If `content` is given, the copy gets that instead of the stored content.
  func copyFile(_ file: String, to path: String, content: [UInt8]? = nil) throws(InstallerError) {
    let storedPath = NodePaths.stored(file, in: release.id)
    guard let status = try tree.status(storedPath) else {
      throw InstallerError(failedTo: "read", path: storedPath, errno: .missing)
    }
    if let content {
      return try tree.replace(path, with: content, mode: status.mode, owner: (status.owner, status.group))
    }
    let temporaryPath = NodePaths.hiddenSibling(of: path, kind: "new")
    try tree.remove(temporaryPath)
    try tree.linkOrCopyFile(storedPath, status: status, to: temporaryPath, isDurable: true)
    try tree.rename(temporaryPath, to: path)
    // Renaming does nothing if both paths are hard links to the same file.
    try tree.remove(temporaryPath)
  }

  /// Replaces the link to one of the release's directories with a copy, or finishes an interrupted replacement.
  private func replaceDirectoryLink(at path: String, isStillLinked: Bool) throws(InstallerError) {
    let temporaryPath = NodePaths.hiddenSibling(of: path, kind: "new")
    if isStillLinked {
      try tree.removeTree(temporaryPath)
      try tree.copyTree(NodePaths.stored(path, in: release.id), to: temporaryPath)
      try tree.syncAll(NodePaths.parent(of: path))
      try tree.remove(path)
    }
    // A directory cannot be renamed over a link, so an interrupted run may have left neither at the path.
    if try tree.status(path) == nil, try tree.status(temporaryPath) != nil {
      try tree.rename(temporaryPath, to: path)
    }
  }
}
