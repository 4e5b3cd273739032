internal import InstallerCalls

/// Finds the entries that were added to a release's directory tree, by listing it and crossing off the expected names.
struct UnexpectedEntries {
  /// Python compiles this from the release's files. In another release, it would keep a removed package importable.
  private static let pythonCacheName: String = "__pycache__"

  private let directories: OpenFolders
  /// The names that are not crossed off yet, by their directory's path in the tree. The root's path is empty.
  private var remainingNames: [String: Set<String>] = [:]

  init(in directories: OpenFolders) { self.directories = directories }

  /// Records a directory's entries as unexpected, unless it has done so before, and the directory itself as expected.
  mutating func scanDirectory(_ path: String) throws(InstallerError) {
    guard remainingNames[path] == nil else { return }
    let names = try directories.inFolder(path) { directory throws(InstallerError) in try directory.list(".") }
    remainingNames[path] = Set(names ?? [])
    if !path.isEmpty { try markExpected(path: path) }
  }

  /// Removes a name in a directory, and the directories above it, from the unexpected entries.
  mutating func markExpected(name: String, in directory: String) throws(InstallerError) {
    try scanDirectory(directory)
    remainingNames[directory]?.remove(name)
  }

  /// Removes a path below the scanned root, and the directories above it, from the unexpected entries.
  mutating func markExpected(path: String) throws(InstallerError) {
    try markExpected(name: NodePaths.lastComponent(of: path), in: NodePaths.ancestors(of: path).last ?? "")
  }

  /// Returns the entries not marked as expected, except Python's caches, as unsorted paths that begin with `root`.
  func paths(below root: String) -> [String] {
    var paths: [String] = []
    for (directory, names) in remainingNames {
      let parent = directory.isEmpty ? root : root + "/" + directory
      for name in names where name != Self.pythonCacheName { paths.append(parent + "/" + name) }
    }
    return paths
  }
}
