internal import BundleReading
internal import Bundles
internal import Digests
internal import InstallerCalls

/// Holds the files of a tree against its list.
extension Attestation {
  /// A tree that is gone would have a finding for each file.
  private static var mostDifferences: Int { 1000 }

  func differences(in row: BundleManifest.File) throws(InstallerError) -> [Difference] {
    let top: String = NodePaths.stored(row.path, in: release.id)
    let folders: OpenFolders = OpenFolders(tree, below: top)
    var (found, failure): ([Difference], InstallerError?) = ([], nil)
    do throws(InstallerError) {
      try release.trees(in: tree).walk(row) { entry throws(InstallerError) in
        guard failure == nil, found.count < Self.mostDifferences else { return }
        do throws(InstallerError) {
          let flaws: [String]? = try folders.inFolder(entry.folder) { folder throws(InstallerError) in
            try self.flaws(of: entry, in: folder)
          }
          for what in flaws ?? [Self.missing] {
            found.append(Difference(path: top + "/" + entry.path, reason: what))
          }
        } catch {
          failure = error
        }
      }
    } catch {
      found.append(Difference(path: top, reason: error.message))
    }
    if let failure { throw failure }
    return found
  }

  private func flaws(of entry: TreeList.Entry, in folder: NodeTree) throws(InstallerError) -> [String] {
    switch entry.kind {
    case .link(let target):
      return try folder.link(entry.name) == target ? [] : ["not the link that the signed release has"]
    case .file(let content):
      return try flaws(of: entry.name, in: folder, digest: content.digest, mode: content.mode, owner: 0)
    }
  }
}
