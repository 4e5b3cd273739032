internal import Bundles
internal import Digests
internal import InstallerCalls

/// The record of the unit files that systemd has loaded. It avoids needless reloads, which take a quarter of a second.
struct LoadedUnits {
  /// The beginnings of the paths that systemd and its standard generators read.
  private static let systemdPathPrefixes: [String] = [
    "etc/systemd/", "usr/lib/systemd/", "lib/systemd/", "usr/local/lib/systemd/", "etc/containers/",
    "usr/share/containers/", "etc/init.d/", "etc/fstab", "etc/crypttab",
  ]

  let tree: NodeTree

  /// Returns whether systemd is known to have loaded the same files as the release has.
  func areUpToDate(with release: InstalledRelease) -> Bool {
    guard let fingerprint = computeFingerprint(of: release) else { return false }
    return tree.readWords(in: NodePaths.loadedUnits) == [[fingerprint]]
  }

  /// Records that systemd has loaded the release's files. A failure is ignored, as it only costs another reload.
  func recordReload(of release: InstalledRelease) {
    guard let fingerprint = computeFingerprint(of: release) else { return }
    _ = ignoringIOErrors { () throws(InstallerError) in
      try tree.writeVolatile(fingerprint + "\n", to: NodePaths.loadedUnits)
    }
  }

  /// Forgets which unit files systemd has loaded, so that the next activation runs `systemctl daemon-reload`.
  func invalidate() throws(InstallerError) {
    if try tree.find(NodePaths.loadedUnits) != nil { try tree.remove(NodePaths.loadedUnits) }
  }

  /// Returns the modification time that an unchanged unit file has in the active release, or `nil` for any other file.
  ///
  /// The new copy keeps that time, because systemd would ask for a reload if it were later.
  static func inheritedModificationTime(
    of file: BundleManifest.File, from active: InstalledRelease?, keptBlobs: KeptBlobs
  ) -> Int? {
    guard file.path.hasPrefix(NodePaths.unitDirectory), let active,
      let activeFile = active.manifest.files.first(where: { $0.path == file.path }),
      (activeFile.body ?? activeFile.digest) == (file.body ?? file.digest)
    else { return nil }
    let status = keptBlobs.digests.findFile(
      at: NodePaths.stored(file.path, in: active.id), withDigest: activeFile.digest, size: activeFile.size,
      in: keptBlobs.tree)
    return status?.modified
  }

  /// Returns a digest of all in a release that systemd may read, or `nil` if the time of a unit file cannot be read.
  private func computeFingerprint(of release: InstalledRelease) -> String? {
    let table = UnitTable(release.manifest.units)
    let generatedUnits = Set(release.manifest.units.filter { !$0.isExisting }.map { $0.name })
    var lines = release.enablingLinks.map { $0.key + " " + $0.value }.sorted()
    for file in release.manifest.files {
      let readers = table.readers(of: file.path)
      guard Self.mayAffectSystemd(file.path, readers: readers, generatedUnits: generatedUnits) else {
        continue
      }
      lines.append("\(file.body ?? file.digest) \(file.path)")
      guard file.path.hasPrefix(NodePaths.unitDirectory) else { continue }
      let storedPath = NodePaths.stored(file.path, in: release.id)
      let status = ignoringIOErrors { () throws(InstallerError) in try tree.status(storedPath) } ?? nil
      guard let status else { return nil }
      lines.append("\(status.modified)")
    }
    return SHA256.digest(of: Array(lines.joined(separator: "\n").utf8)).description
  }

  /// Returns whether systemd or one of its generators may read a file. `readers` are the units that read it.
  ///
  /// A package can bring a generator for its files, so only those of the installer and of generated units are ruled out.
  private static func mayAffectSystemd(_ path: String, readers: [String], generatedUnits: Set<String>) -> Bool
  {
    if systemdPathPrefixes.contains(where: { path.hasPrefix($0) }) { return true }
    if path.hasPrefix(NodePaths.stateDirectory + "/") { return false }
    return readers.isEmpty || !readers.allSatisfy(generatedUnits.contains)
  }
}
