internal import Bundles
internal import InstallerCalls

/// The record of the directories that were created to hold files of releases. They are removed once they are empty.
struct CreatedDirectories {
  let tree: NodeTree

  /// Records the directories that a release needs and that do not exist yet.
  ///
  /// Call it before the release is staged, because a `ReleaseView` creates them too.
  func recordMissingDirectories(for release: InstalledRelease) throws(InstallerError) {
    let recorded = Set(try tree.readLines(in: NodePaths.createdDirectories) ?? [])
    let needed = Set(
      (release.paths + release.manifest.baseline.paths).flatMap { NodePaths.ancestors(of: $0) })
    var updated = recorded
    for directory in needed.subtracting(recorded) where try tree.find(directory)?.kind != .directory {
      updated.insert(directory)
    }
    if updated != recorded { try tree.writeRecord(updated.sorted(), in: NodePaths.createdDirectories) }
  }

  /// Removes the recorded directories that are empty, unless a release needs them.
  ///
  /// They stay in the record, because a rollback creates them again.
  func removeEmptyDirectories(notNeededBy release: InstalledRelease?) throws(InstallerError) {
    guard let recorded = try tree.readLines(in: NodePaths.createdDirectories) else { return }
    var needed: Set<String> = []
    if let release {
      let dataPaths = release.dataDirectories(in: tree).map { $0.path } + release.manifest.baseline.paths
      needed = Set((Array(release.paths) + dataPaths).flatMap { NodePaths.ancestors(of: $0) } + dataPaths)
    }
    for directory in recorded.sorted().reversed() where !needed.contains(directory) {
      guard try tree.find(directory)?.kind == .directory else { continue }
      // A directory that has become a mount point stays.
      _ = ignoringIOErrors { () throws(InstallerError) in try tree.removeEmptyFolder(directory) }
    }
  }
}
