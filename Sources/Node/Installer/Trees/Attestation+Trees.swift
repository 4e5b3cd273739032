internal import BundleReading
internal import Bundles
internal import Digests
internal import InstallerCalls

extension Attestation {
  /// The number of differences at which the check of a tree stops. A deleted tree would have one for each file.
  private static var treeDifferenceLimit: Int { 1000 }

  /// Returns the differences between a shipped directory and its file lists. A damaged list is a difference too.
  func findDifferences(inTree manifestEntry: BundleManifest.File) throws(InstallerError) -> [Difference] {
    let root = NodePaths.stored(manifestEntry.path, in: release.id)
    let directories = OpenFolders(tree, below: root)
    var differences: [Difference] = []
    // An error in reading a file is kept apart, so that it is not mistaken for a damaged list.
    var fileError: InstallerError?
    do throws(InstallerError) {
      try release.trees(in: tree).walk(manifestEntry) { entry throws(InstallerError) in
        guard fileError == nil, differences.count < Self.treeDifferenceLimit else { return }
        do throws(InstallerError) {
          for reason in try findMismatches(of: entry, in: directories) {
            differences.append(Difference(path: root + "/" + entry.path, reason: reason))
          }
        } catch {
          fileError = error
        }
      }
    } catch {
      differences.append(Difference(path: root, reason: error.message))
    }
    if let fileError { throw fileError }
    return differences
  }

  /// Compares a shipped file or link with its entry in a file list, and returns a message for each mismatch.
  private func findMismatches(
    of entry: TreeList.Entry, in directories: OpenFolders
  ) throws(InstallerError) -> [String] {
    let reasons = try directories.inFolder(entry.folder) { directory throws(InstallerError) -> [String] in
      switch entry.kind {
      case .link(let target):
        return try directory.link(entry.name) == target ? [] : ["not the link that the signed release has"]
      case .file(let content):
        return try findMismatches(
          at: entry.name, in: directory, digest: content.digest, mode: content.mode, owner: 0)
      }
    }
    return reasons ?? [Self.missingFileReason]
  }
}
