internal import Bundles
internal import InstallerCalls

/// Remembers which restorable directories a release has used, also after imagegen has left the host.
struct UsedDirectories {
  let tree: NodeTree

  /// Saves the inode numbers of a release's restorable data directories, before imagegen leaves the host.
  func recordDirectories(of manifest: BundleManifest) throws(InstallerError) {
    var inodes: [String: String] = [:]
    for path in manifest.host.restorable.flatMap({ $0.directories }) { inodes[path] = try inode(of: path) }
    if !inodes.isEmpty { try tree.writeRecord(inodes, in: NodePaths.usedDirectories) }
  }

  /// Returns whether a release has used this directory, and not only another one at the same path.
  func contains(_ path: String) throws(InstallerError) -> Bool {
    if try DataDirectories(tree, active: nil).paths.contains(path) { return true }
    guard let recorded = try tree.readWordsByPath(in: NodePaths.usedDirectories)?[path] else { return false }
    return try inode(of: path) == recorded
  }

  /// Returns the inode number of a data directory as text, or `nil` if it is missing.
  private func inode(of path: String) throws(InstallerError) -> String? {
    guard let directory = try tree.resolveDataDirectory(path) else { return nil }
    return try tree.status(directory).map { "\($0.inode)" }
  }
}
