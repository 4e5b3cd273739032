internal import Bundles
internal import InstallerCalls

/// Replaces links into a release with the files that they lead to.
struct PlainFiles {
  let tree: NodeTree
  let release: InstalledRelease

  /// Leaves a path alone that is not the release's link.
  ///
  /// - Parameter content: In place of the release's.
  func replaceLink(at path: String, content: [UInt8]? = nil) throws(InstallerError) {
    guard try tree.hasDirectories(above: path) else { return }
    let isLinked: Bool = try tree.link(path) == NodePaths.linkTarget(for: path)
    guard release.treeLinks.contains(path),
      try tree.status(NodePaths.stored(path, in: release.id))?.kind != .file
    else {
      if isLinked { try copyFile(path, to: path, content: content) }
      return
    }
    // A directory cannot be renamed over a link, so a run that was cut off may have left neither.
    let fresh: String = NodePaths.hiddenSibling(of: path, kind: "new")
    if isLinked {
      try tree.removeTree(fresh)
      try tree.copyTree(NodePaths.stored(path, in: release.id), to: fresh)
      try tree.syncAll(NodePaths.parent(of: path))
      try tree.remove(path)
    }
    if try tree.status(path) == nil, try tree.status(fresh) != nil { try tree.rename(fresh, to: path) }
  }

  /// Puts a file of the release at a path whose directory exists.
  func copyFile(_ file: String, to path: String, content: [UInt8]? = nil) throws(InstallerError) {
    let (stored, fresh): (String, String) = (
      NodePaths.stored(file, in: release.id), NodePaths.hiddenSibling(of: path, kind: "new")
    )
    guard let status = try tree.status(stored) else {
      throw InstallerError(failedTo: "read", path: stored, errno: .missing)
    }
    let owner: (user: UInt32, group: UInt32) = (status.owner, status.group)
    if let content { return try tree.replace(path, with: content, mode: status.mode, owner: owner) }
    try tree.remove(fresh)
    try tree.linkOrCopyFile(stored, status: status, to: fresh, isDurable: true)
    try tree.rename(fresh, to: path)
    // Renaming does nothing if both are names of one file.
    try tree.remove(fresh)
  }
}
