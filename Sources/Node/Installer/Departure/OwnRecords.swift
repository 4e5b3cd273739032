internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// All that imagegen keeps on a node besides the files of the active release, and its removal.
struct InstallerFiles {
  let tree: NodeTree

  /// Where a rollout puts this program. One in /usr/bin is a package's.
  private static let program: String = "usr/local/bin/imagegen-install"
  private static let identity: String = NodePaths.stateDirectory + "/node"

  /// The releases, the secrets and the trusted keys. Revoked keys stay revoked.
  func removeReleases(for kind: DeparturePlan.Kind) throws(InstallerError) {
    // Nothing may lead into a release any more, also after a loss of power.
    try tree.syncAll(".")
    for pointer in NodePaths.pointers { try tree.remove(pointer) }
    try tree.sync(NodePaths.stateDirectory)
    for path in [ConfirmationUnit.link, ConfirmationUnit.path] where try tree.hasDirectories(above: path) {
      try tree.remove(path)
    }
    for folder in [NodePaths.sets] + NodePaths.reserves { try tree.removeTree(folder) }
    // The packages stay, and only their record says which files are theirs and which of their units were disabled.
    let packages: [String] = kind == .remove ? [NodePaths.lastComponent(of: NodePackages.stateDirectory)] : []
    var restores: RestoreRecord = try RestoreRecord(tree)
    try restores.forgetRestoredDirectories()
    try empty(
      NodePaths.dataDirectory,
      except: [
        NodePaths.lastComponent(of: NodePaths.restores),
        NodePaths.lastComponent(of: NodePaths.createdDirectories), DeparturePlan.retirementMarker,
      ]
        + [NodePaths.lastComponent(of: NodePaths.usedDirectories)] + packages)
    try empty(TrustStore.folder, except: ["revoked"])
    let copies: String = NodePaths.lastComponent(of: TrustStore.folder) + "."
    for name in try tree.list(NodePaths.stateDirectory) where name.hasPrefix(copies) {
      try tree.removeTree(NodePaths.stateDirectory + "/" + name)
    }
  }

  /// The node's name goes last, so that `remove` still knows whose host this is.
  func removeRemainingRecords() throws(InstallerError) {
    try tree.remove(NodePaths.createdDirectories)
    try tree.removeEmptyFolder(NodePaths.dataDirectory)
    try tree.syncAll(".")
    for path in NodePaths.reservedFiles + [Self.identity] {
      for name in [NodePaths.hiddenSibling(of: path, kind: "new"), path + NodePaths.temporarySuffix, path] {
        try tree.remove(name)
      }
    }
    try prune(NodePaths.stateDirectory)
  }

  func removeProgram() throws(InstallerError) {
    for path in [NodePaths.releaseTarget, NodePaths.parent(of: NodePaths.lease), Self.program]
    where try tree.hasDirectories(above: path) {
      try tree.removeTree(path)
    }
    try tree.syncAll(".")
  }

  private func empty(_ folder: String, except kept: [String]) throws(InstallerError) {
    guard try tree.find(folder)?.kind == .directory else { return }
    for name in try tree.list(folder) where !kept.contains(name) { try tree.removeTree(folder + "/" + name) }
  }

  /// Removes the directories that have no file anywhere below them.
  private func prune(_ folder: String) throws(InstallerError) {
    guard try tree.status(folder)?.kind == .directory else { return }
    for name in try tree.list(folder) { try prune(folder + "/" + name) }
    try tree.removeEmptyFolder(folder)
  }
}
