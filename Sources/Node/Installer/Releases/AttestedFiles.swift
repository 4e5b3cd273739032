internal import BundleReading
internal import Bundles
internal import Digests
internal import InstallerCalls

/// The files of the active release that have not changed since `attest` found them intact (`--attested-at`).
///
/// A write always advances a file's status change time, even if it keeps the size and the modification time. Damage that
/// the file system does not notice is left to `install`, which reads every file before the switch.
struct AttestedFiles {
  let context: InstallerContext
  /// When `attest` began, in nanoseconds since 1970.
  let attestationTime: Int

  private var tree: NodeTree { context.tree }

  /// Gives the digest cache the signed digests of these files, so that this run does not read them again.
  func addToDigestCache() {
    do throws(InstallerError) {
      guard let release = try context.releases.loadActive() else { return }
      for file in release.manifest.files {
        if file.tree == nil {
          let status = try tree.status(NodePaths.stored(file.path, in: release.id))
          remember(file.digest, size: file.size, ifUnchanged: status)
        } else {
          try addFiles(inTree: file, of: release)
        }
      }
    } catch {
      // The remaining files are read as usual, and the checks report the error.
    }
  }

  /// Adds the unchanged files of a directory that is shipped whole.
  private func addFiles(
    inTree manifestEntry: BundleManifest.File, of release: InstalledRelease
  ) throws(InstallerError) {
    let directories = OpenFolders(tree, below: NodePaths.stored(manifestEntry.path, in: release.id))
    try release.trees(in: tree).walk(manifestEntry) { entry throws(InstallerError) in
      guard case .file(let content) = entry.kind else { return }
      _ = try directories.inFolder(entry.folder) { directory throws(InstallerError) in
        remember(content.digest, size: content.size, ifUnchanged: try directory.status(entry.name))
      }
    }
  }

  private func remember(_ digest: SHA256Digest, size: Int, ifUnchanged status: NodeStatus?) {
    guard let status, status.size == size, status.changed < attestationTime else { return }
    context.digests.remember(digest, for: status)
  }
}
