internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// Deletes the files that imagegen keeps on a node for itself: stored releases, records, keys and the installer.
struct InstallerFiles {
  /// The path at which a rollout puts the installer. A copy in /usr/bin belongs to a package.
  private static let programPath: String = "usr/local/bin/imagegen-install"
  private static let nodeNamePath: String = NodePaths.stateDirectory + "/node"

  let tree: NodeTree

  /// Deletes the stored releases, the secrets, the trusted keys, and the records that the host no longer needs.
  func removeReleases(for kind: DeparturePlan.Kind) throws(InstallerError) {
    // No link may lead into a release any more, even after a power loss.
    try tree.syncAll(".")
    for pointer in NodePaths.pointers { try tree.remove(pointer) }
    try tree.sync(NodePaths.stateDirectory)
    for path in [ConfirmationUnit.link, ConfirmationUnit.path] where try tree.hasDirectories(above: path) {
      try tree.remove(path)
    }
    for path in [NodePaths.sets] + NodePaths.reserves { try tree.removeTree(path) }
    try clearDataDirectory(for: kind)
    try removeTrustedKeys()
  }

  /// Deletes the installer's last bookkeeping files, such as its lock, and its empty directories.
  ///
  /// The node's name goes last, so that an interrupted `remove` still knows which node this is.
  func removeRemainingRecords() throws(InstallerError) {
    try tree.remove(NodePaths.createdDirectories)
    try tree.removeEmptyFolder(NodePaths.dataDirectory)
    try tree.syncAll(".")
    for path in NodePaths.reservedFiles + [Self.nodeNamePath] {
      try tree.remove(NodePaths.hiddenSibling(of: path, kind: "new"))
      try tree.remove(path + NodePaths.temporarySuffix)
      try tree.remove(path)
    }
    try removeEmptyDirectories(at: NodePaths.stateDirectory)
  }

  /// Deletes the installer's executable and its files in /run.
  func removeProgram() throws(InstallerError) {
    for path in [NodePaths.releaseTarget, NodePaths.parent(of: NodePaths.lease), Self.programPath]
    where try tree.hasDirectories(above: path) {
      try tree.removeTree(path)
    }
    try tree.syncAll(".")
  }

  /// Empties /var/lib/imagegen, except for the records about things that stay on the host, such as data.
  private func clearDataDirectory(for kind: DeparturePlan.Kind) throws(InstallerError) {
    var restoreRecord = try RestoreRecord(tree)
    try restoreRecord.forgetRestoredDirectories()
    var keptNames = [
      NodePaths.lastComponent(of: NodePaths.restores),
      NodePaths.lastComponent(of: NodePaths.createdDirectories),
      NodePaths.lastComponent(of: NodePaths.usedDirectories),
      DeparturePlan.retirementMarker,
    ]
    // The packages stay, and only their record says which files are theirs and which of their units were disabled.
    if kind == .remove { keptNames.append(NodePaths.lastComponent(of: NodePackages.stateDirectory)) }
    try removeContents(of: NodePaths.dataDirectory, except: keptNames)
  }

  /// Deletes the trusted keys and any copies of their directory. Revoked keys stay revoked.
  private func removeTrustedKeys() throws(InstallerError) {
    try removeContents(of: TrustStore.folder, except: ["revoked"])
    let copyPrefix = NodePaths.lastComponent(of: TrustStore.folder) + "."
    for name in try tree.list(NodePaths.stateDirectory) where name.hasPrefix(copyPrefix) {
      try tree.removeTree(NodePaths.stateDirectory + "/" + name)
    }
  }

  private func removeContents(of directory: String, except keptNames: [String]) throws(InstallerError) {
    guard try tree.find(directory)?.kind == .directory else { return }
    for name in try tree.list(directory) where !keptNames.contains(name) {
      try tree.removeTree(directory + "/" + name)
    }
  }

  /// Removes every directory at or below a path that contains no file at any depth.
  private func removeEmptyDirectories(at path: String) throws(InstallerError) {
    guard try tree.status(path)?.kind == .directory else { return }
    for name in try tree.list(path) { try removeEmptyDirectories(at: path + "/" + name) }
    try tree.removeEmptyFolder(path)
  }
}
