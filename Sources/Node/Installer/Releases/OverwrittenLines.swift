internal import Bundles
internal import Digests
internal import InstallerCalls

/// Implements `--overwrite-kept`, which lets the profile replace, once, the lines that `keep` leaves to a daemon.
///
/// A daemon writes its file once more when it stops, so the request waits in /run for the unit's next start. The daemon's
/// lines are saved there too, for a rollback.
struct OverwrittenLines {
  /// The suffixes of a rendered file's records. All but the saved content have an entry of `keep` on each line.
  private enum Record: String {
    case pendingOverwrite = "due"
    case finishedOverwrite = "done"
    case pendingRestore = "back"
    case savedContent = "saved"
  }

  let tree: NodeTree

  /// Returns the files in which a daemon manages (`keep`) the lines that begin with one of the entries.
  static func files(of manifest: BundleManifest, keepingAnyOf entries: [String]) -> [KeptLines] {
    manifest.host.keptLines.filter { $0.beginnings.contains(where: entries.contains) }
  }

  /// Returns the units that must restart for the files to be rendered again. A reload does not render them.
  static func unitsToRestart(for paths: [String], in manifest: BundleManifest) -> [String] {
    let table = UnitTable(manifest.units)
    return table.effect(on: paths.flatMap { table.readers(of: FileRecipe.path(of: $0)) }).restarts
  }

  /// Saves the affected files, and records that their next rendering overwrites the lines of these `keep` entries.
  ///
  /// Call it before a switch. It discards all earlier records, and returns the units that must restart.
  func scheduleOverwrite(of entries: [String], for release: InstalledRelease) throws(InstallerError)
    -> [String]
  {
    try tree.removeTree(NodePaths.overwrittenLines)
    let files = Self.files(of: release.manifest, keepingAnyOf: entries)
    for file in files where try tree.find(file.path)?.kind == .file {
      try tree.makeDirectories(NodePaths.overwrittenLines)
      let content = try tree.read(file.path, limit: FileRecipe.limit) ?? []
      try tree.replace(recordPath(.savedContent, for: file.path), with: content, mode: 0o600, owner: (0, 0))
      try tree.writeRecord(
        file.beginnings.filter(entries.contains), in: recordPath(.pendingOverwrite, for: file.path))
    }
    return Self.unitsToRestart(for: files.map { $0.path }, in: release.manifest)
  }

  /// Records that the next rendering puts the daemons' saved lines back. Returns the units that must restart.
  ///
  /// Call it during a rollback, before the services of the restored release start.
  func scheduleRestore(for release: InstalledRelease) throws(InstallerError) -> [String] {
    var paths: [String] = []
    for path in release.manifest.host.madeFiles {
      for record in [Record.pendingOverwrite, .finishedOverwrite] {
        let overwritePath = recordPath(record, for: path)
        guard try tree.status(overwritePath) != nil else { continue }
        try tree.rename(overwritePath, to: recordPath(.pendingRestore, for: path))
        paths.append(path)
      }
    }
    return Self.unitsToRestart(for: paths, in: release.manifest)
  }

  /// Returns the content from which a file's next rendering takes the kept lines, and the `keep` entries to overwrite.
  ///
  /// The content is the current one, with the saved lines put back if a restore is pending.
  func readRenderingInput(
    for path: String, currentContent: [UInt8]?
  ) throws(InstallerError) -> (content: [UInt8]?, overwrittenEntries: [String]) {
    if let currentContent, let entries = try tree.readLines(in: recordPath(.pendingRestore, for: path)),
      let savedContent = try tree.read(recordPath(.savedContent, for: path), limit: FileRecipe.limit)
    {
      return (FileRecipe.merged(currentContent, with: savedContent, keep: entries), [])
    }
    return (currentContent, try tree.readLines(in: recordPath(.pendingOverwrite, for: path)) ?? [])
  }

  /// Marks a file's pending overwrite or restore as finished. Call it once no old process can write the file.
  func markFinished(for path: String) throws(InstallerError) {
    guard try tree.status(NodePaths.overwrittenLines) != nil else { return }
    try tree.remove(recordPath(.pendingRestore, for: path))
    let pendingPath = recordPath(.pendingOverwrite, for: path)
    guard try tree.status(pendingPath) != nil else { return }
    try tree.rename(pendingPath, to: recordPath(.finishedOverwrite, for: path))
  }

  /// Returns the path in /run of one of a rendered file's records.
  private func recordPath(_ record: Record, for path: String) -> String {
    "\(NodePaths.overwrittenLines)/\(SHA256.digest(of: Array(path.utf8)).description).\(record.rawValue)"
  }
}
