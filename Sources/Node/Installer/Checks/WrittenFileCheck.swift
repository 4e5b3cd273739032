internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// Checks that the bundle overwrites no file that was added on the node to a directory of the active release.
final class WrittenFileCheck: NodeCheck {
  func run() throws(InstallerError) {
    guard let active else { return }
    let writtenPaths = Set(try WrittenFiles(in: tree, of: active).paths)
    guard !writtenPaths.isEmpty else { return }
    for path in manifest.linkedPaths(beside: []) + manifest.host.madeFiles {
      try check(path, against: writtenPaths, in: active)
    }
    for root in manifest.trees {
      try bundle?.trees.walk(root) { entry throws(InstallerError) in
        try check(root.path + "/" + entry.path, against: writtenPaths, in: active)
      }
    }
  }

  /// Adds a finding if `path` holds a file that a task, service or operator has added to a directory of the release.
  private func check(
    _ path: String, against writtenPaths: Set<String>, in release: InstalledRelease
  ) throws(InstallerError) {
    let mayBeWritten =
      writtenPaths.contains(path) || NodePaths.ancestors(of: path).contains(where: writtenPaths.contains)
    guard mayBeWritten, try tree.find(NodePaths.stored(path, in: release.id)) != nil else { return }
    addFinding(
      .foreignFile, "a file that does not come from a bundle is in the way", subject: path,
      help: "remove the file, or use --skip ND040 to set it aside")
  }
}
