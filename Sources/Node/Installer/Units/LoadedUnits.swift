internal import Bundles
internal import Digests
internal import InstallerCalls

/// Knows whether systemd has loaded the units of a release already. A reload takes it a quarter of a second.
struct LoadedUnits {
  let tree: NodeTree

  /// Where systemd and the generators of all systems read.
  private static let folders: [String] = [
    "etc/systemd/", "usr/lib/systemd/", "lib/systemd/", "usr/local/lib/systemd/", "etc/containers/",
    "usr/share/containers/", "etc/init.d/", "etc/fstab", "etc/crypttab",
  ]

  func areUpToDate(with release: InstalledRelease) -> Bool {
    guard let stamp = stamp(of: release) else { return false }
    return tree.readWords(in: NodePaths.loadedUnits) == [[stamp]]
  }

  /// After a reload. Without this record, the next release only reloads once more.
  func recordReload(of release: InstalledRelease) {
    guard let stamp = stamp(of: release) else { return }
    _ = ignoringIOErrors { () throws(InstallerError) in
      try tree.writeVolatile(stamp + "\n", to: NodePaths.loadedUnits)
    }
  }

  func invalidate() throws(InstallerError) {
    if try tree.find(NodePaths.loadedUnits) != nil { try tree.remove(NodePaths.loadedUnits) }
  }

  /// The date for a file of the next release that says the same as in the active one. With a later date, systemd would
  /// ask for a reload.
  static func inheritedModificationTime(
    of file: BundleManifest.File, from active: InstalledRelease?, keptBlobs kept: KeptBlobs
  ) -> Int? {
    guard file.path.hasPrefix(NodePaths.unitDirectory), let active,
      let former = active.manifest.files.first(where: { $0.path == file.path }),
      former.body ?? former.digest == file.body ?? file.digest
    else { return nil }
    let path: String = NodePaths.stored(file.path, in: active.id)
    return kept.digests.findFile(at: path, withDigest: former.digest, size: former.size, in: kept.tree)?
      .modified
  }

  /// Of all that systemd may read. A package can bring a generator for its files, so only those of generated units are
  /// known to be of no concern.
  private func stamp(of release: InstalledRelease) -> String? {
    let table: UnitTable = UnitTable(release.manifest.units)
    let own: Set<String> = Set(release.manifest.units.filter { !$0.isExisting }.map { $0.name })
    var lines: [String] = release.enablingLinks.map { $0.key + " " + $0.value }.sorted()
    for file in release.manifest.files {
      let readers: [String] = table.readers(of: file.path)
      let isSystems: Bool = Self.folders.contains { file.path.hasPrefix($0) }
      guard
        isSystems
          || !file.path.hasPrefix(NodePaths.stateDirectory + "/")
            && (readers.isEmpty || !readers.allSatisfy(own.contains))
      else { continue }
      lines.append("\(file.body ?? file.digest) \(file.path)")
      guard file.path.hasPrefix(NodePaths.unitDirectory) else { continue }
      let path: String = NodePaths.stored(file.path, in: release.id)
      guard let status = ignoringIOErrors({ () throws(InstallerError) in try tree.status(path) }) ?? nil
      else {
        return nil
      }
      lines.append("\(status.modified)")
    }
    return SHA256.digest(of: Array(lines.joined(separator: "\n").utf8)).description
  }
}
