internal import InstallerCalls

extension ReleaseTransaction {
  /// Returns whether a name is that of a release or its staging directory: a digest, with optional `.NUMBER` and `.stage`.
  static func isReleaseDirectoryName(_ name: String) -> Bool {
    let digestLength = 64
    let parts = name.utf8.split(separator: ASCII.dot, omittingEmptySubsequences: false)
    guard parts[0].count == digestLength, parts[0].allSatisfy(ASCII.isLowercaseHexDigit)
    else { return false }
    return parts.dropFirst().allSatisfy { suffix in
      suffix.elementsEqual("stage".utf8) || (!suffix.isEmpty && suffix.allSatisfy(ASCII.isDigit))
    }
  }

  /// Returns the IDs of the active, previous and staged releases, and optionally of the earlier ones that are kept.
  func readReferencedReleaseIDs(includingEarlier: Bool = true) throws(InstallerError) -> Set<String> {
    var ids: Set<String> = []
    for pointer in [NodePaths.current, NodePaths.previous, NodePaths.staged] {
      if let id = try InstalledRelease.readID(at: pointer, in: tree) { ids.insert(id) }
    }
    if includingEarlier, let activeID = try InstalledRelease.readID(at: NodePaths.current, in: tree) {
      ids.formUnion(try InstalledRelease.readEarlierIDs(of: activeID, in: tree))
    }
    return ids
  }

  /// Deletes the releases that nothing refers to and no service uses, and returns the paths of their directories.
  ///
  /// - Parameter keepingEarlier: Whether the earlier releases that the active one lists stay too.
  @discardableResult
  func removeUnusedReleases(keepingEarlier: Bool = true) throws(InstallerError) -> [String] {
    var keptIDs = try readReferencedReleaseIDs(includingEarlier: keepingEarlier)
    keptIDs.formUnion(try rescueWrittenFiles(fromReleasesOtherThan: keptIDs))
    var removedPaths: [String] = []
    for directory in [NodePaths.sets, NodePaths.releases] {
      guard try tree.status(directory) != nil else { continue }
      if directory == NodePaths.releases { keptIDs.formUnion(ReleasesInUse(tree: tree).releaseIDs) }
      var hasChanged = false
      for name in try tree.list(directory) where !keptIDs.contains(name) && Self.isReleaseDirectoryName(name)
      {
        let path = directory + "/" + name
        try tree.removeTree(path)
        removedPaths.append(path)
        hasChanged = true
      }
      if hasChanged { try tree.sync(directory) }
    }
    return removedPaths
  }

  /// Moves the files that services wrote into releases that are about to be deleted to the active release.
  ///
  /// - Returns: The IDs of the releases that must stay, as they still have such files or a running service may add more.
  private func rescueWrittenFiles(
    fromReleasesOtherThan keptIDs: Set<String>
  ) throws(InstallerError) -> [String] {
    let unusedIDs = try WrittenFiles.findReleasesWithTrees(in: tree).filter { !keptIDs.contains($0) }
    guard !unusedIDs.isEmpty else { return [] }
    let active = try InstalledRelease.load(at: NodePaths.current, in: tree)
    let move = WrittenFileMove(in: tree, to: active)
    try move.moveFiles(fromReleases: unusedIDs)
    return move.failedReleaseIDs + ReleasesInUse(tree: tree).releaseIDs.filter(unusedIDs.contains)
  }
}
