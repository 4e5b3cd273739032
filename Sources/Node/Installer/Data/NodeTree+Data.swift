internal import InstallerCalls

extension NodeTree {
  /// Returns the real path of a data directory, or `nil` if it is missing.
  ///
  /// It also looks in /var/lib/private, where a dynamic user's directory may exist before its link does.
  func resolveDataDirectory(_ path: String) throws(InstallerError) -> String? {
    if let resolvedPath = try resolved(path) { return resolvedPath }
    guard let privatePath = NodePaths.privateState(for: path) else { return nil }
    return try resolved(privatePath)
  }

  /// Returns whether there is a regular file at a path or anywhere below it.
  ///
  /// Directories and links do not count as data, because a release creates both by itself.
  func hasFile(at path: String) throws(InstallerError) -> Bool {
    guard let kind = try status(path)?.kind else { return false }
    guard kind == .directory else { return kind == .file }
    for name in try list(path) where try hasFile(at: path + "/" + name) { return true }
    return false
  }
}
