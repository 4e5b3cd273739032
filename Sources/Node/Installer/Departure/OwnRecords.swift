internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// All that imagegen keeps on a node besides the files of the active release, and its removal.
struct OwnRecords {
  let tree: NodeTree

  /// Where a rollout puts this program. One in /usr/bin is a package's.
  private static let program: String = "usr/local/bin/imagegen-install"
  private static let identity: String = Places.state + "/node"

  /// The releases, the secrets and the trusted keys. Revoked keys stay revoked.
  func removeReleases(_ kind: DeparturePlan.Kind) throws(NodeFailure) {
    // Nothing may lead into a release any more, also after a loss of power.
    try tree.syncAll(".")
    for pointer in Places.pointers { try tree.remove(pointer) }
    try tree.sync(Places.state)
    for path in [ConfirmationUnit.link, ConfirmationUnit.path] where try tree.hasFolders(above: path) {
      try tree.remove(path)
    }
    for folder in [Places.sets] + Places.reserves { try tree.removeTree(folder) }
    // The packages stay, and only their record says which files are theirs and which of their units were disabled.
    let packages: [String] = kind == .remove ? [Places.name(NodePackages.state)] : []
    var restores: RestoreRecord = try RestoreRecord(tree)
    try restores.leave()
    try empty(
      Places.data,
      except: [Places.name(Places.restores), Places.name(Places.folders), DeparturePlan.retirementMarker]
        + [Places.name(Places.usedDirectories)] + packages)
    try empty(TrustStore.folder, except: ["revoked"])
    let copies: String = Places.name(TrustStore.folder) + "."
    for name in try tree.list(Places.state) where name.hasPrefix(copies) {
      try tree.removeTree(Places.state + "/" + name)
    }
  }

  /// The node's name goes last, so that `remove` still knows whose host this is.
  func removeRest() throws(NodeFailure) {
    try tree.remove(Places.folders)
    try tree.removeEmptyFolder(Places.data)
    try tree.syncAll(".")
    for path in Places.own + [Self.identity] {
      for name in [Places.hidden(path, "new"), path + Switching.nextSuffix, path] { try tree.remove(name) }
    }
    try prune(Places.state)
  }

  func removeProgram() throws(NodeFailure) {
    for path in [Places.anchor, Places.parent(Places.lease), Self.program]
    where try tree.hasFolders(above: path) {
      try tree.removeTree(path)
    }
    try tree.syncAll(".")
  }

  private func empty(_ folder: String, except kept: [String]) throws(NodeFailure) {
    guard try tree.find(folder)?.kind == .directory else { return }
    for name in try tree.list(folder) where !kept.contains(name) { try tree.removeTree(folder + "/" + name) }
  }

  /// Removes the directories that have no file anywhere below them.
  private func prune(_ folder: String) throws(NodeFailure) {
    guard try tree.status(folder)?.kind == .directory else { return }
    for name in try tree.list(folder) { try prune(folder + "/" + name) }
    try tree.removeEmptyFolder(folder)
  }
}
