internal import Bundles
internal import InstallerCalls

extension BundleManifest {
  /// Returns whether the release masks a unit at a path where the host already has a mask.
  ///
  /// The host's mask is then kept under a backup name until the release goes, like a package's file.
  func repeatsMask(at path: String, in tree: NodeTree) throws(InstallerError) -> Bool {
    let isMaskedByRelease = host.masks.contains { NodePaths.unitDirectory + $0 == path }
    guard isMaskedByRelease, let status = try tree.find(path) else { return false }
    guard status.kind == .link else { return status.kind == .file && status.size == 0 }
    return try tree.link(path) == "/dev/null"
  }
}
