internal import Bundles
internal import InstallerCalls

/// Which of the files that were renamed to make room are the host's own, and return when no release has their path. The
/// others are edits of a release's file, and never do.
struct SetAsideFiles {
  private let tree: NodeTree
  /// By the path that a file has had: what its name ends with now, or `edit`. Earlier installers have recorded nothing.
  private var endings: [String: String]

  /// The only file that was set aside at this path is an edit.
  private static let edit: String = "edit"

  init(_ tree: NodeTree) throws(InstallerError) {
    self.tree = tree
    endings = try tree.readWordsByPath(in: NodePaths.setAside) ?? [:]
  }

  /// Where the host is known to have had a file of its own.
  var hostFilePaths: [String] { endings.keys.filter { endings[$0] != Self.edit }.sorted() }

  /// The name under which the host's file waits, or would wait again.
  func recordedBackupPath(for path: String) -> String? {
    endings[path].flatMap { $0 == Self.edit ? nil : path + $0 }
  }

  /// The file that returns to a path: that of a package, or the host's own.
  func findBackup(of path: String) throws(InstallerError) -> String? {
    if try tree.find(ObsoleteFiles.packageBackupPath(for: path)) != nil {
      return ObsoleteFiles.packageBackupPath(for: path)
    }
    guard
      let name = endings[path] == nil
        ? path + ReleaseTransaction.setAsideSuffix : recordedBackupPath(for: path)
    else {
      return nil
    }
    return try tree.find(name) == nil ? nil : name
  }

  /// Before a switch, as it takes room on the disk.
  ///
  /// - Parameter kept: The files that are about to be renamed.
  mutating func recordRenames(
    _ kept: [(path: String, name: String)], from old: InstalledRelease?, to new: InstalledRelease
  ) throws(InstallerError) {
    let (before, taken) = (endings, old?.paths ?? [])
    // What an earlier installer has set aside, so that the way back finds it.
    for path in taken.subtracting(new.paths).union(kept.map { $0.path }.filter { taken.contains($0) })
    where endings[path] == nil {
      if try tree.find(path + ReleaseTransaction.setAsideSuffix) != nil {
        endings[path] = ReleaseTransaction.setAsideSuffix
      }
    }
    for (path, name) in kept where name.hasPrefix(path) {
      let ending: String = String(decoding: Array(name.utf8.dropFirst(path.utf8.count)), as: UTF8.self)
      if taken.contains(path) || old?.owns(dropIn: path) == true {
        if endings[path] == nil || endings[path] == ending { endings[path] = Self.edit }
      } else {
        endings[path] = ending
      }
    }
    if endings != before { try tree.writeRecord(endings, in: NodePaths.setAside) }
  }
}
