internal import Bundles
internal import InstallerCalls

/// The directories that were created to hold files of releases. They go again once they are empty.
struct CreatedDirectories {
  let tree: NodeTree

  /// Before a release is staged, as its view creates them too.
  func recordMissingDirectories(for release: InstalledRelease) throws(InstallerError) {
    let known: Set<String> = Set(try tree.readLines(in: NodePaths.createdDirectories) ?? [])
    var all: Set<String> = known
    for folder in Set(release.paths.flatMap { NodePaths.ancestors(of: $0) }).subtracting(known) {
      if try tree.find(folder)?.kind != .directory { all.insert(folder) }
    }
    if all != known { try tree.writeRecord(all.sorted(), in: NodePaths.createdDirectories) }
  }

  /// The record stays, as a rollback creates them again.
  func removeEmptyDirectories(notNeededBy release: InstalledRelease?) throws(InstallerError) {
    guard let known = try tree.readLines(in: NodePaths.createdDirectories) else { return }
    var needed: Set<String> = []
    if let release {
      let directories: [String] = release.dataDirectories(in: tree).map { $0.path }
      needed = Set((Array(release.paths) + directories).flatMap { NodePaths.ancestors(of: $0) } + directories)
    }
    for folder in known.sorted().reversed() where !needed.contains(folder) {
      // One that is a mount point by now stays.
      guard try tree.find(folder)?.kind == .directory else { continue }
      _ = ignoringIOErrors { () throws(InstallerError) in try tree.removeEmptyFolder(folder) }
    }
  }
}
