internal import Bundles
internal import InstallerCalls

/// `view`: shows the staged release at its final paths, in the caller's mount namespace.
struct ViewJob {
  let context: InstallerContext
  /// The beginning of the release's ID.
  let releaseID: String
  /// The absolute path of the directory in which the view leaves its layers (`--layers`).
  let layersDirectory: String?

  /// Mounts the named release if it is staged, does nothing if it is active, and throws otherwise.
  func run() throws(InstallerError) {
    guard context.isRunningSystem else {
      throw InstallerError(.usage, "view works on the running system only")
    }
    // A damaged active release is no error here, because the staged one may be there to replace it.
    let active = try InstalledRelease.load(at: NodePaths.current, in: context.tree)
    let staged = try InstalledRelease.load(at: NodePaths.staged, in: context.tree)
    if let staged, staged.id.hasPrefix(releaseID) {
      let layers = layersDirectory.map { String($0.dropFirst()) }
      try ReleaseView(tree: context.tree, active: active, staged: staged, persistentDirectory: layers).enter()
    } else if active?.id.hasPrefix(releaseID) != true {
      throw InstallerError(
        .layout, "\(releaseID) is neither staged nor active", help: "run `imagegen-install stage BUNDLE`")
    }
  }
}
