internal import InstallerCalls

extension NodeTree {
  /// Creates a directory and its missing ancestors. Returns those that it has created, the outermost first.
  @discardableResult
  func makeDirectories(_ path: String) throws(InstallerError) -> [String] {
    var created: [String] = []
    for directory in NodePaths.ancestors(of: path) + [path]
    where try makeMissingFolder(directory, mode: 0o755) {
      created.append(directory)
    }
    return created
  }

  /// Syncs the entries of directories to the disk, in the order of their paths.
  func syncDirectories(_ paths: Set<String>) throws(InstallerError) {
    for path in paths.sorted() { try sync(path) }
  }

  /// Returns whether every ancestor of a path is a directory, and not a link or a file.
  func hasDirectories(above path: String) throws(InstallerError) -> Bool {
    for directory in NodePaths.ancestors(of: path) where try status(directory)?.kind != .directory {
      return false
    }
    return true
  }

  /// Returns the status of a path, or `nil` if it is missing or one of its ancestors is not a directory.
  func find(_ path: String) throws(InstallerError) -> NodeStatus? {
    try hasDirectories(above: path) ? try status(path) : nil
  }

  /// Returns whether a path leads, through any links, to an executable file.
  func isExecutable(_ path: String) throws(InstallerError) -> Bool {
    guard let resolvedPath = try resolved(path), let status = try status(resolvedPath) else { return false }
    return status.kind == .file && status.mode & 0o111 != 0
  }

  /// Returns the content of a file, or `nil` if it is missing or cannot be read.
  func readIfPossible(_ path: String, limit: Int) -> [UInt8]? {
    ignoringIOErrors { () throws(InstallerError) in try read(path, limit: limit) } ?? nil
  }

  /// Creates a file with the given content. If `isDurable` is set, the content is on the disk when this returns.
  func createFile(
    _ path: String, with bytes: [UInt8], mode: UInt32 = 0o644, owner: (user: UInt32, group: UInt32)? = nil,
    isDurable: Bool
  ) throws(InstallerError) {
    try create(path, mode: mode, owner: owner, isDurable: isDurable) { file throws(InstallerError) in
      try write(bytes, to: file, path)
    }
  }

  /// Writes a temporary file, by default `PATH.new`, and renames it to the path, so that nobody reads half of it.
  ///
  /// If `isDurable` is set, the file and its name are on the disk when this returns.
  func writeAtomically(
    _ bytes: [UInt8], to path: String, temporaryPath: String? = nil, mode: UInt32 = 0o644,
    owner: (user: UInt32, group: UInt32)? = nil, isDurable: Bool
  ) throws(InstallerError) {
    let temporaryPath = temporaryPath ?? path + NodePaths.temporarySuffix
    try remove(temporaryPath)
    try createFile(temporaryPath, with: bytes, mode: mode, owner: owner, isDurable: isDurable)
    try rename(temporaryPath, to: path)
    if isDurable { try sync(NodePaths.parent(of: path)) }
  }

  /// Replaces a file atomically and durably, through a temporary name that daemons ignore.
  ///
  /// It follows no link, because the directory may belong to another user.
  func replace(
    _ path: String, with bytes: [UInt8], mode: UInt32, owner: (user: UInt32, group: UInt32)
  ) throws(InstallerError) {
    try writeAtomically(
      bytes, to: path, temporaryPath: NodePaths.hiddenSibling(of: path, kind: "new"), mode: mode,
      owner: owner, isDurable: true)
  }

  /// Replaces a file below /run. Returns `false` and writes nothing if the root has no /run, as it is not running then.
  @discardableResult
  func writeVolatile(_ text: String, to path: String) throws(InstallerError) -> Bool {
    guard try status("run")?.kind == .directory else { return false }
    try makeDirectories(NodePaths.parent(of: path))
    try remove(path)
    try createFile(path, with: Array(text.utf8), isDurable: false)
    return true
  }
}
