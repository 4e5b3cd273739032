internal import Bundles
internal import InstallerCalls

/// The directories that were created to hold files of releases. They go again once they are empty.
struct MadeFolders {
  let tree: NodeTree

  /// Before a release is staged, as its view creates them too.
  func note(for release: InstalledRelease) throws(NodeFailure) {
    let known: Set<String> = Set(try tree.lines(in: Places.folders) ?? [])
    var all: Set<String> = known
    for folder in Set(release.paths.flatMap { Places.parents($0) }).subtracting(known) {
      if try tree.find(folder)?.kind != .directory { all.insert(folder) }
    }
    if all != known { try tree.record(all.sorted(), in: Places.folders) }
  }

  /// The record stays, as a rollback creates them again.
  func prune(beside release: InstalledRelease?) throws(NodeFailure) {
    guard let known = try tree.lines(in: Places.folders) else { return }
    var needed: Set<String> = []
    if let release {
      let directories: [String] = DataDirectory.all(of: release, in: tree).map { $0.path }
      needed = Set((Array(release.paths) + directories).flatMap { Places.parents($0) } + directories)
    }
    for folder in known.sorted().reversed() where !needed.contains(folder) {
      // One that is a mount point by now stays.
      guard try tree.find(folder)?.kind == .directory else { continue }
      _ = lenient { () throws(NodeFailure) in try tree.removeEmptyFolder(folder) }
    }
  }
}
