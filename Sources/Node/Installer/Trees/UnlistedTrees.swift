internal import Bundles
internal import InstallerCalls

/// Backs up the active release's *trees*, the directories that it ships whole, if their file lists are damaged.
///
/// Without the lists, nothing tells a tree's `WrittenFiles` from the release's own, and they would be deleted with it.
struct UnlistedTrees {
  let context: InstallerContext

  private var tree: NodeTree { context.tree }

  /// Warns about each directory of the active release whose file list is damaged and, except in a dry run, backs it up.
  ///
  /// The next release may have intact copies of the same lists.
  func save(borrowingListsFrom next: InstalledRelease?, isDryRun: Bool = false) throws(InstallerError) {
    guard let id = try InstalledRelease.readID(at: NodePaths.current, in: tree) else { return }
    let active = try InstalledRelease(id: id, in: tree)
    var paths = try tree.readLines(in: NodePaths.treeLinks(of: id)) ?? []
    if let active { paths = try WrittenFiles(in: tree, of: active, borrowingListsFrom: next).unlistedTrees }
    for path in paths where try tree.find(NodePaths.stored(path, in: id))?.kind == .directory {
      context.console.log(
        .warning,
        "the list of /\(path) is damaged, so files that were added there are kept only in /"
          + DeparturePlan.editFolder, about: "/" + path)
      if isDryRun { continue }
      if let active, try DiskReserve(tree: tree).lacksSpace(toCopy: active) {
        throw InstallerError(failedTo: "copy", path: NodePaths.stored(path, in: id), errno: .noSpace)
      }
      try copyWithoutSecrets(path, ofRelease: id)
    }
  }

  /// Copies a release's directory to where local edits are backed up, and removes the secrets from the copy.
  private func copyWithoutSecrets(_ path: String, ofRelease id: String) throws(InstallerError) {
    var copy = try tree.prepareCopyPath(forEditAt: path)
    if try tree.status(copy) != nil { copy = try ReleaseTransaction.findSetAsidePath(for: copy, in: tree) }
    try tree.copyTree(NodePaths.stored(path, in: id), to: copy)
    for secret in try tree.readLines(in: NodePaths.set(id) + "/secrets") ?? []
    where secret.hasPrefix(path + "/") {
      try tree.remove(copy + secret.dropFirst(path.count))
    }
    try tree.syncAll(copy)
  }
}

extension NodeTree {
  /// Returns where the copy of an edited path is kept, after creating the directories above it.
  func prepareCopyPath(forEditAt path: String) throws(InstallerError) -> String {
    let copy = DeparturePlan.editFolder + "/" + path
    try makeDirectories(NodePaths.parent(of: DeparturePlan.editFolder))
    // The directories above a file may have been all that hid it.
    try makeMissingFolder(DeparturePlan.editFolder, mode: 0o700)
    try makeDirectories(NodePaths.parent(of: copy))
    return copy
  }
}
