internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// Without its lists, nothing tells a tree's `WrittenFiles` from the release's own, and they would be deleted with it.
extension Session {
  /// Copies such trees of the active release to where the operator's edits are kept.
  ///
  /// - Parameter next: May have the same lists.
  func saveUnlistedTrees(beside next: InstalledRelease?, onlyWarns: Bool = false) throws(NodeFailure) {
    guard let id = try InstalledRelease.name(tree, Places.current) else { return }
    let active: InstalledRelease? = try InstalledRelease(tree, id: id)
    var paths: [String] = try tree.lines(in: Places.treeLinks(of: id)) ?? []
    if let active { paths = try WrittenFiles(tree, of: active, beside: next).unlistedTrees }
    for path in paths where try tree.find(Places.stored(path, in: id))?.kind == .directory {
      console.say(
        "WARN",
        "the list of /\(path) is damaged, so files that were added there are kept only in /"
          + DeparturePlan.editFolder, about: "/" + path)
      if onlyWarns { continue }
      if let active, try Reserve(tree: tree).isShort(for: active) {
        throw NodeFailure("copy", Places.stored(path, in: id), .noSpace)
      }
      var copy: String = try tree.makeWayForEdit(of: path)
      if try tree.status(copy) != nil { copy = try Switching.freeName(for: copy, in: tree) }
      try tree.copyTree(Places.stored(path, in: id), to: copy)
      for secret in try tree.lines(in: Places.set(id) + "/secrets") ?? [] where secret.hasPrefix(path + "/") {
        try tree.remove(copy + secret.dropFirst(path.count))
      }
      try tree.syncAll(copy)
    }
  }
}

extension NodeTree {
  /// Returns where the copy of an edited path belongs.
  func makeWayForEdit(of path: String) throws(NodeFailure) -> String {
    let copy: String = DeparturePlan.editFolder + "/" + path
    try makeFolders(Places.parent(DeparturePlan.editFolder))
    // The directories above a file may have been all that hid it.
    try makeMissingFolder(DeparturePlan.editFolder, mode: 0o700)
    try makeFolders(Places.parent(copy))
    return copy
  }
}
