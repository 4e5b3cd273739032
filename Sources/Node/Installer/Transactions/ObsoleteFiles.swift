internal import Bundles
internal import InstallerCalls

/// The files that the old release of a switch has and the new one lacks.
///
/// They are *parked* under hidden names before services read their directories again, because a dangling link stops many
/// daemons. The files that they had replaced then return. This takes only renames, so a full disk cannot prevent a rollback.
/// Each step can be repeated.
struct ObsoleteFiles {
  private let tree: NodeTree
  private let oldLinks: [String: String]
  private let newLinks: [String: String]
  private let oldRenderedFiles: [String]
  private let newRenderedFiles: [String]
  private let oldTreeLinks: Set<String>
  /// The paths that the old release gives up, including `hostDropIns`.
  private let obsoletePaths: [String]
  /// The host's drop-ins that were set aside for units that only the old release replaces.
  private let hostDropIns: [String]
  /// The paths of `ReplacedDirectories`. The transaction parks and restores these itself.
  private let replacedPaths: [String]
  private let setAsideFiles: SetAsideFiles
  private let writtenFileMove: WrittenFileMove

  /// Returns the hidden path at which an obsolete file waits until the transaction ends.
  static func parkedPath(for path: String) -> String {
    NodePaths.hiddenSibling(of: Confinement.pathOutsideProfiles(for: path), kind: "former")
  }

  /// Returns the hidden path at which a package's file is kept while a release occupies its path.
  static func packageBackupPath(for path: String) -> String {
    NodePaths.hiddenSibling(of: path, kind: "package")
  }

  /// Works out which files a switch makes obsolete, and changes nothing. `new` is `nil` if no release follows.
  init(
    _ tree: NodeTree, of old: InstalledRelease?, replacedBy new: InstalledRelease?
  ) throws(InstallerError) {
    self.tree = tree
    setAsideFiles = try SetAsideFiles(tree)
    writtenFileMove = WrittenFileMove(in: tree, to: new)
    oldLinks = old?.links ?? [:]
    oldRenderedFiles = old?.manifest.host.madeFiles ?? []
    oldTreeLinks = Set(old?.treeLinks ?? [])

    let oldPaths = old?.paths ?? []
    let newLinks = new?.links ?? [:]
    let newRenderedFiles = new?.manifest.host.madeFiles ?? []
    let replacedPaths = old == nil ? [] : ReplacedDirectories(tree, of: old).paths(replacedBy: new)
    self.newLinks = newLinks
    self.newRenderedFiles = newRenderedFiles
    self.replacedPaths = replacedPaths

    hostDropIns = setAsideFiles.hostFilePaths.filter { path in
      guard !oldPaths.contains(path), newLinks[path] == nil else { return false }
      return old?.owns(dropIn: path) == true && new?.owns(dropIn: path) != true
    }
    let obsoleteLinks = oldLinks.keys.filter { newLinks[$0] == nil && !replacedPaths.contains($0) }.sorted()
    obsoletePaths = obsoleteLinks + oldRenderedFiles.filter { !newRenderedFiles.contains($0) } + hostDropIns
  }

  /// Returns the paths that get their original file of the host or a package back, each with the path of its backup.
  func findReturningFiles() throws(InstallerError) -> [(path: String, name: String)] {
    var files: [(path: String, name: String)] = []
    for path in obsoletePaths where newLinks[path] == nil && !newRenderedFiles.contains(path) {
      if let backup = try setAsideFiles.findBackup(of: path) { files.append((path, backup)) }
    }
    return files
  }

  /// Renames the links that only the old release has to dot files, and restores the files that they had replaced.
  ///
  /// Rendered files are parked before the switch, because later they could not be told from a package's returned file.
  func park() throws(InstallerError) {
    try changeAndSync(obsoletePaths) { path throws(InstallerError) in
      // Anything but the release's own link belongs to somebody else.
      if let target = oldLinks[path], try tree.link(path) == target,
        try !isRestoredHostLink(at: path, target: target)
      {
        try tree.rename(path, to: Self.parkedPath(for: path))
      }
      guard !newRenderedFiles.contains(path), try tree.status(path) == nil,
        let backup = try setAsideFiles.findBackup(of: path)
      else { return }
      try tree.rename(backup, to: path)
    }
  }

  /// Moves the old release's files back before a rollback, and removes the rendered files that only the new one has.
  func restore() throws(InstallerError) {
    let addedRenderedFiles = newRenderedFiles.filter { !oldRenderedFiles.contains($0) }
    try changeAndSync(addedRenderedFiles) { path throws(InstallerError) in
      if try tree.status(path)?.kind == .file { try tree.remove(path) }
    }
    try changeAndSync(obsoletePaths.filter { newLinks[$0] == nil }) { path throws(InstallerError) in
      try restoreFile(at: path)
    }
  }

  /// Deletes the obsolete files for good, once it is certain that the new release stays.
  func discard() throws(InstallerError) {
    try park()
    try changeAndSync(obsoletePaths) { path throws(InstallerError) in
      try tree.remove(Self.parkedPath(for: path))
    }
    try changeAndSync(replacedPaths) { path throws(InstallerError) in
      let parkedPath = Self.parkedPath(for: path)
      try writtenFileMove.moveFiles(fromParked: parkedPath, to: path, exceptLinks: oldLinks)
      try tree.removeTree(parkedPath)
    }
    try removeTimerStamps()
  }

  /// Returns whether a link enables one of the host's own units and is already back at its path.
  ///
  /// Such a link has the same target as the release's.
  private func isRestoredHostLink(at path: String, target: String) throws(InstallerError) -> Bool {
    guard target != NodePaths.linkTarget(for: path), setAsideFiles.recordedBackupPath(for: path) != nil,
      try setAsideFiles.findBackup(of: path) == nil
    else { return false }
    return try tree.find(String(target.dropFirst()))?.kind == .file
  }

  /// Renames the host's file at a path to its backup name again, and moves the old release's file back there.
  private func restoreFile(at path: String) throws(InstallerError) {
    let parkedPath = Self.parkedPath(for: path)
    let isParked = try tree.status(parkedPath) != nil
    guard isParked || hostDropIns.contains(path) else { return }
    if let status = try tree.status(path) {
      // The directory has data, so `TreeLinks.restoreBlockedLinks` links the tree's entries into it.
      if status.kind == .directory, oldTreeLinks.contains(path) { return }
      var backup = setAsideFiles.recordedBackupPath(for: path) ?? Self.packageBackupPath(for: path)
      if try tree.status(backup) != nil { backup = Self.packageBackupPath(for: path) }
      try tree.rename(path, to: backup)
    }
    if isParked { try tree.rename(parkedPath, to: path) }
  }

  /// Deletes the files in which systemd has recorded the last run of the removed timers.
  private func removeTimerStamps() throws(InstallerError) {
    for path in obsoletePaths where path.hasSuffix(".timer") {
      let unit = NodePaths.lastComponent(of: path)
      guard path == NodePaths.unitDirectory + unit else { continue }
      let stamp = "var/lib/systemd/timers/stamp-" + unit
      if try tree.status(path) == nil, try tree.find(stamp) != nil { try tree.remove(stamp) }
    }
  }

  /// Calls `change` for each path whose directory exists, and then syncs the directories that may have changed.
  private func changeAndSync(
    _ paths: [String], change: (String) throws(InstallerError) -> Void
  ) throws(InstallerError) {
    var directories: Set<String> = []
    for path in paths {
      let parent = NodePaths.parent(of: path)
      if !directories.contains(parent), try !tree.hasDirectories(above: path) { continue }
      try change(path)
      directories.formUnion([parent, NodePaths.parent(of: Self.parkedPath(for: path))])
    }
    try tree.syncDirectories(directories)
  }
}
