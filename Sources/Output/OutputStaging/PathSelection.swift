internal import Host

/// Files and whole directories below one directory, by their relative paths.
struct PathSelection: Sendable {
  private var paths: Set<String> = []
  /// The directories on the way to the paths.
  private var ancestors: Set<String> = []

  mutating func insert(_ path: String) {
    paths.insert(path)
    insertAncestors(of: path)
  }

  mutating func insertAncestors(of path: String) {
    guard let slash = path.utf8.lastIndex(of: UInt8(ascii: "/")) else { return }
    let parent = String(path[..<slash])
    if ancestors.insert(parent).inserted { insertAncestors(of: parent) }
  }

  mutating func remove(_ path: String) { paths.remove(path) }

  func contains(_ path: String) -> Bool { paths.contains(path) }

  func hasPaths(below directory: String) -> Bool { ancestors.contains(directory) }

  /// Returns whether a directory has nothing but the selection, in directories with the mode that a build gives them.
  func covers(_ directory: borrowing HostFolder, prefix: String = "") throws(HostError) -> Bool {
    guard try directory.status().mode == StageWriter.directoryMode else { return false }
    for entry in try directory.list() {
      let path = prefix + entry.name
      if contains(path) { continue }
      guard entry.kind == .directory, hasPaths(below: path),
        try covers(directory.open(entry.name), prefix: path + "/")
      else { return false }
    }
    return true
  }
}
