internal import BundleReading
internal import Bundles
internal import InstallerCalls

extension InstalledRelease {
  /// The target of every link that the release has on the node, by the link's path.
  var links: [String: String] {
    var links = enablingLinks
    for path in linkedFiles { links[path] = NodePaths.linkTarget(for: path) }
    return links
  }

  /// The paths at which a link leads to one of its files or secrets. Its host names go into the `HostsFile` instead.
  var linkedFiles: [String] {
    manifest.linkedPaths(beside: treeLinks).filter { $0 != HostsFile.path } + secrets
      + generatedFiles.keys.sorted()
  }

  /// The paths of its links and rendered files.
  var paths: Set<String> { Set(links.keys).union(manifest.host.madeFiles) }

  /// Returns the content of one of its files, or `nil` if the release does not store it.
  func readFile(at path: String, in tree: NodeTree) throws(InstallerError) -> [UInt8]? {
    try tree.read(NodePaths.stored(path, in: id), limit: Int.max)
  }

  /// Returns the content of one of its files or secrets, or `nil` if that cannot be read.
  func readFileIfPossible(at path: String, in tree: NodeTree) -> [UInt8]? {
    tree.readIfPossible(NodePaths.stored(path, in: id), limit: UnitText.limit)
  }

  /// Returns the value of a secret, or `nil` if the release does not store it.
  func readSecret(at path: String, in tree: NodeTree) throws(InstallerError) -> [UInt8]? {
    try tree.read(NodePaths.stored(path, in: id), limit: SecretDirectory.fileSizeLimit)
  }

  /// Returns the template from which the file at a path is rendered, or `nil` if it is missing or invalid.
  func readRecipe(for path: String, in tree: NodeTree) throws(InstallerError) -> FileRecipe? {
    let bytes = try tree.read(NodePaths.stored(FileRecipe.path(of: path), in: id), limit: FileRecipe.limit)
    return bytes.flatMap { FileRecipe(reading: $0) }
  }

  /// Returns a reader for the file lists of the directories that the release ships whole.
  func trees(in tree: NodeTree) -> OpenTrees {
    OpenTrees { [id] digest throws(InstallerError) in
      try tree.read(NodePaths.list(digest, in: id), limit: TreeList.indexLimit)
    }
  }

  /// Returns the path at which a stored file is installed. This is the inverse of `NodePaths.stored`.
  func path(ofStored storedPath: String) -> String? {
    for directory in ["", NodePaths.unitDirectory] {
      if let rest = storedPath.removingPrefix(NodePaths.stored(directory, in: id)) { return directory + rest }
    }
    return nil
  }

  /// Returns the directories that systemd creates for the release.
  func dataDirectories(in tree: NodeTree) -> [DataDirectory] {
    DataDirectory.all(of: manifest) { readFileIfPossible(at: $0, in: tree) }
  }

  /// Returns the sorted absolute paths of the directories that its services write to.
  func dataDirectoryPaths(in tree: NodeTree) -> [String] {
    DataDirectory.paths(of: manifest) { readFileIfPossible(at: $0, in: tree) }
  }
}

extension BundleManifest {
  /// Returns all paths that get a symbolic link: `treeLinks`, and each single file that is not below one of them.
  func linkedPaths(beside treeLinks: [String]) -> [String] {
    let paths = files.filter { $0.tree == nil }.map { $0.path }
    guard !treeLinks.isEmpty else { return paths }
    let links = Set(treeLinks)
    return paths.filter { !links.containsAncestor(of: $0) } + treeLinks
  }

  /// The rendered files, links and directories that lie in a directory of the release's code, or below one.
  ///
  /// A directory that has files of the release in it is left out, because the release has a directory there itself.
  var hostPathsBesideCode: [String] {
    let candidates = host.madeFiles + baseline.links.keys + baseline.directories.map { $0.path }
    guard !candidates.isEmpty else { return [] }
    let ownPaths = files.map { $0.path } + secrets.map { $0.path }
    // A top-level directory, such as /etc, belongs to no program.
    let codeDirectories = Set(
      files.map { $0.tree == nil ? NodePaths.parent(of: $0.path) : $0.path }.filter {
        $0.utf8.contains(ASCII.slash)
      })
    let ownDirectories = Set(ownPaths.flatMap(NodePaths.ancestors))
    let paths = Set(
      candidates.filter { codeDirectories.containsAncestor(of: $0) && !ownDirectories.contains($0) })
    return paths.filter { !paths.containsAncestor(of: $0) }.sorted()
  }

  /// Returns whether a path is the file in which the release names its time zone.
  func setsTimeZone(in path: String) -> Bool {
    path == HostBaseline.timeZoneFile && baseline.links[HostBaseline.timeZoneLink] != nil
  }
}
