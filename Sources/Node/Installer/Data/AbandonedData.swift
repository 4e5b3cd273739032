internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// Warns about directories with data that have a service in the old release and none in the next.
struct AbandonedData {
  let context: InstallerContext
  let old: InstalledRelease?

  private var tree: NodeTree { context.tree }

  /// Logs a warning for each directory that a bundle would leave without a service. It skips a bundle with only a manifest.
  func warn(ifAbandonedBy incoming: IncomingBundle) throws(InstallerError) {
    guard old != nil, !incoming.bundle.isHead else { return }
    let texts = try incoming.readDirectoryDeclarations()
    warn(ifAbandonedBy: incoming.bundle.manifest) { texts[$0] }
  }

  /// Logs a warning for each directory that the target of a rollback leaves without a service.
  func warn(ifAbandonedBy release: InstalledRelease) {
    warn(ifAbandonedBy: release.manifest) { release.readFileIfPossible(at: $0, in: tree) }
  }

  /// Logs a warning for each directory with data that the next release, whose files `readFile` reads, no longer uses.
  private func warn(ifAbandonedBy manifest: BundleManifest, readFile: (String) -> [UInt8]?) {
    guard let old else { return }
    let oldPaths = DataDirectory.dataPaths(of: old.manifest) { old.readFileIfPossible(at: $0, in: tree) }
    guard !oldPaths.isEmpty else { return }
    let newPaths = DataDirectory.paths(of: manifest, text: readFile)
    for path in oldPaths where !newPaths.contains(path) {
      let isStillWritten = manifest.files.contains { file in
        file.path.hasPrefix(NodePaths.unitDirectory)
          && UnitText.writablePaths(in: readFile(file.path) ?? []).contains { path.isPath(within: $0) }
      }
      guard !isStillWritten, mayHaveFiles(in: path) else { continue }
      context.console.reportWarning(
        InstallerError(
          .layout, "this release leaves the data in \(path) without a service",
          help:
            "it stays on the disk, but no backup saves it; if its service was renamed or moved, bring it along"
        ))
    }
  }

  /// Returns whether a directory has files or cannot be read. The latter must not stop a rollback.
  private func mayHaveFiles(in path: String) -> Bool {
    let hasFiles = ignoringIOErrors { () throws(InstallerError) in
      guard let directory = try tree.resolveDataDirectory(String(path.dropFirst())) else { return false }
      return try tree.hasFile(at: directory)
    }
    return hasFiles ?? true
  }
}
