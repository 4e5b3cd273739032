internal import Bundles
internal import Digests
internal import InstallerCalls

/// Prepares the directories and files that a release's services need before they start or reload.
struct ServiceFiles {
  let context: InstallerContext
  let release: InstalledRelease

  private var tree: NodeTree { context.tree }

  /// Creates the directories of tmpfiles.d(5), as a boot would. A unit does not start without its `ReadWritePaths=`.
  func createDirectories() throws(InstallerError) {
    let files = release.manifest.temporaryFiles
    guard !files.isEmpty else { return }
    let command =
      ["systemd-tmpfiles", "--create"] + (context.isRunningSystem ? [] : ["--root=" + context.options.root])
    let result = tree.calls.run(
      command + files.map { "/" + $0 }, input: [], outputLimit: 0, milliseconds: 60_000)
    guard result.status == 0 else {
      throw InstallerError(.rolledBack, "systemd-tmpfiles exited with status \(result.status)")
    }
  }

  /// Changes the owners of the data directories that imagegen manages to the users that the release names.
  func updateDataOwners(isRollback: Bool) throws(InstallerError) {
    guard context.isRunningSystem else { return }
    var directories = try DataDirectories(tree, active: nil)
    try directories.updateOwners(for: release, using: context.serviceManager, isRollback: isRollback)
  }

  /// Generates the files with secrets or preserved lines that the given units read, and those that no unit reads.
  ///
  /// Other files stay, because a daemon that keeps running may be writing to its own. Units render theirs once more after
  /// the old process has gone, but their conditions and checks come before that.
  func renderFiles(readBy units: [ReleaseUnit]) throws(InstallerError) {
    let table = UnitTable(release.manifest.units)
    for path in release.manifest.host.madeFiles {
      let readers = table.readers(of: FileRecipe.path(of: path))
      guard readers.isEmpty || units.contains(where: { readers.contains($0.definition.name) }) else {
        continue
      }
      do throws(InstallerError) {
        try RenderedFiles(tree: tree, release: release).render([path], isFinal: readers.isEmpty)
      } catch {
        throw InstallerError(.rolledBack, error.messageWithSubject)
      }
    }
  }

  /// Sets the modification time of the changed files to the present.
  ///
  /// The files of an earlier release are older than what a daemon has loaded, and BIND would take them for unchanged.
  func touchFiles(changedSince old: InstalledRelease) {
    let oldFiles = Set(old.manifest.files.map { "\($0.digest) \($0.path)" })
    let changedFiles = release.manifest.files.filter {
      $0.tree == nil && !oldFiles.contains("\($0.digest) \($0.path)")
    }
    let paths = changedFiles.map { $0.path } + (old.id == release.id ? [] : release.secrets)
    guard context.isRunningSystem, !paths.isEmpty else { return }
    let command = ["touch", "-c"] + paths.map { "/" + NodePaths.stored($0, in: release.id) }
    if tree.calls.run(command, input: [], outputLimit: 0, milliseconds: 60_000).status != 0 {
      context.console.log(
        .warning, "cannot renew the dates of the changed files, so a daemon may not read them again")
    }
  }
}
