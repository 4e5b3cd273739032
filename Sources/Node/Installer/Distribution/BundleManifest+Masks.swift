internal import Bundles
internal import InstallerCalls

extension BundleManifest {
  /// Whether it masks a unit at a path where the host does so already. The host's mask then waits as a package's file does.
  func repeatsMask(at path: String, in tree: NodeTree) throws(InstallerError) -> Bool {
    guard host.masks.contains(where: { NodePaths.unitDirectory + $0 == path }),
      let status = try tree.find(path)
    else {
      return false
    }
    guard status.kind == .link else { return status.kind == .file && status.size == 0 }
    return try tree.link(path) == "/dev/null"
  }
}
