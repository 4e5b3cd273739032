internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// The state that all parts of one run share: the node's file system, its service manager and the console.
final class InstallerContext {
  let tree: NodeTree
  let options: GlobalOptions
  let console: Console
  let serviceManager: ServiceManager
  let digests: FileDigestCache = .init()
  /// The releases that `ReleaseStore` has loaded, by ID. It is `nil` while releases may change.
  var cachedReleases: [String: InstalledRelease]?

  init(tree: NodeTree, options: GlobalOptions, console: Console) {
    self.tree = tree
    self.options = options
    self.console = console
    serviceManager = ServiceManager(calls: tree.calls, root: options.root)
  }

  /// Whether the root is `/`. Only then do the machine's ports, clock, kernel and units belong to the node.
  var isRunningSystem: Bool { options.root == "/" }

  var releases: ReleaseStore { .init(context: self) }
  var hostUnits: HostUnits { .init(context: self) }
  var unsettledUnits: UnsettledUnits { .init(context: self) }
  var confinement: Confinement { .init(tree: tree, root: options.root, console: console) }
  var containerImages: ContainerImages { .init(tree: tree, root: options.root, console: console) }

  /// Returns access to the node's packages, or `nil` if the node is not running or has no apt.
  func findPackageManager() -> NodePackages? { NodePackages(tree, root: options.root) }

  /// Throws unless the program runs as root.
  func requireRootUser() throws(InstallerError) {
    guard tree.calls.user() == 0 else { throw InstallerError(.notPermitted, "run this as root") }
  }

  /// Returns whether the node has /etc/imagegen, the installer's state directory.
  ///
  /// Without it there is nothing to recover, remove or roll back, and a mistyped root must stay untouched.
  func hasStateDirectory() throws(InstallerError) -> Bool {
    try tree.status(NodePaths.stateDirectory) != nil
  }

  /// Loads the trusted keys from the directory of `--keys`, or else from the node.
  func loadTrustStore() throws(InstallerError) -> TrustStore {
    let calls = tree.calls
    guard let path = options.keysDirectory else { return try TrustStore(tree, TrustStore.folder) }
    let directory = calls.openNamed(path, isFolder: true)
    guard directory >= 0 else {
      throw InstallerError(.key, "cannot open the keys directory \(path): \(NodeErrno(-directory).text)")
    }
    defer { _ = calls.close(directory) }
    // The user who names the keys may own them, because `verify` does not need root.
    return try TrustStore(
      NodeTree(calls: calls, directory: directory, path: path), ".", owner: UInt32(bitPattern: calls.user()))
  }
}
