internal import Bundles
internal import Digests
internal import InstallerCalls

/// Lets the profile win once over lines that `keep` leaves to a daemon.
///
/// A daemon writes its file once more when it stops, so the order waits in /run for the unit's next start. The daemon's lines
/// wait there too, for the way back.
struct OverwrittenLines {
  let tree: NodeTree

  /// Each is a file for a path. Its lines are the entries of `keep`.
  private enum Order: String { case due, done, back }

  private func place(_ ending: String, of path: String) -> String {
    "\(NodePaths.overwrittenLines)/\(SHA256.digest(of: Array(path.utf8)).description).\(ending)"
  }

  /// The files of a release that have one of these entries of `keep`.
  static func files(of manifest: BundleManifest, keepingAnyOf beginnings: [String]) -> [KeptLines] {
    manifest.host.keptLines.filter { $0.beginnings.contains(where: beginnings.contains) }
  }

  /// A reload does not make a file again.
  static func unitsToRestart(for paths: [String], in manifest: BundleManifest) -> [String] {
    let table: UnitTable = UnitTable(manifest.units)
    return table.effect(on: paths.flatMap { table.readers(of: FileRecipe.path(of: $0)) }).restarts
  }

  /// Before a switch. Returns the units that have to restart.
  func scheduleOverwrite(of beginnings: [String], for release: InstalledRelease) throws(InstallerError)
    -> [String]
  {
    try tree.removeTree(NodePaths.overwrittenLines)
    let files: [KeptLines] = Self.files(of: release.manifest, keepingAnyOf: beginnings)
    for file in files where try tree.find(file.path)?.kind == .file {
      try tree.makeDirectories(NodePaths.overwrittenLines)
      let content: [UInt8] = try tree.read(file.path, limit: FileRecipe.limit) ?? []
      try tree.replace(place("saved", of: file.path), with: content, mode: 0o600, owner: (0, 0))
      try tree.writeRecord(
        file.beginnings.filter(beginnings.contains), in: place(Order.due.rawValue, of: file.path))
    }
    return Self.unitsToRestart(for: files.map { $0.path }, in: release.manifest)
  }

  /// Before the services of the former release start again. Returns the units that have to restart.
  func scheduleRestore(for release: InstalledRelease) throws(InstallerError) -> [String] {
    var paths: [String] = []
    for path in release.manifest.host.madeFiles {
      for order in [Order.due, .done] where try tree.status(place(order.rawValue, of: path)) != nil {
        try tree.rename(place(order.rawValue, of: path), to: place(Order.back.rawValue, of: path))
        paths.append(path)
      }
    }
    return Self.unitsToRestart(for: paths, in: release.manifest)
  }

  /// What the next file at a path is made of, in place of what is there.
  func apply(
    to former: [UInt8]?, at path: String
  ) throws(InstallerError) -> (former: [UInt8]?, overwritten: [String]) {
    if let former, let beginnings = try tree.readLines(in: place(Order.back.rawValue, of: path)),
      let saved = try tree.read(place("saved", of: path), limit: FileRecipe.limit)
    {
      return (FileRecipe.merged(former, with: saved, keep: beginnings), [])
    }
    return (former, try tree.readLines(in: place(Order.due.rawValue, of: path)) ?? [])
  }

  /// No old process can write the file any more.
  func finish(_ path: String) throws(InstallerError) {
    guard try tree.status(NodePaths.overwrittenLines) != nil else { return }
    try tree.remove(place(Order.back.rawValue, of: path))
    guard try tree.status(place(Order.due.rawValue, of: path)) != nil else { return }
    try tree.rename(place(Order.due.rawValue, of: path), to: place(Order.done.rawValue, of: path))
  }
}
