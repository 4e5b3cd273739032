internal import InstallerCalls

/// The paths that are a link in one release and a directory in the next, or the other way round.
///
/// The former one is parked right before the switch, and returns if that is undone.
struct ReplacedDirectories {
  private let tree: NodeTree
  private let links: [String: String]
  /// The directories of these links.
  private let folders: Set<String>

  init(_ tree: NodeTree, of old: InstalledRelease?) {
    self.tree = tree
    links = old?.links ?? [:]
    folders = Set(Set(links.keys.map(NodePaths.parent)).flatMap { NodePaths.ancestors(of: $0) + [$0] })
  }

  /// Whether a path lies behind a link of the former release.
  func isBehindLink(_ path: String) -> Bool { NodePaths.ancestors(of: path).contains { links[$0] != nil } }

  /// Whether a directory is there for the former release alone, and has nothing but its links.
  func isReplaceable(_ folder: String) throws(InstallerError) -> Bool {
    guard folders.contains(folder), try tree.find(folder)?.kind == .directory else { return false }
    // Earlier installers did not record which directories they created.
    guard
      try folder.hasPrefix("opt/")
        ? true : tree.readLines(in: NodePaths.createdDirectories)?.contains(folder) == true
    else { return false }
    return try hasOnlyLinks(folder, on: try tree.status(NodePaths.parent(of: folder))?.device)
  }

  /// Those that the next release replaces, whatever is there now.
  func paths(replacedBy new: InstalledRelease?) -> [String] {
    guard let new else { return [] }
    let above: Set<String> = Set(
      Set(new.paths.map(NodePaths.parent)).flatMap { NodePaths.ancestors(of: $0) + [$0] })
    return (links.keys.filter(above.contains) + new.links.keys.filter(folders.contains)).sorted()
  }

  /// Those of them that can be parked.
  func findPathsToPark(for new: InstalledRelease) throws(InstallerError) -> [String] {
    var found: [String] = []
    for path in paths(replacedBy: new) where try tree.hasDirectories(above: path) {
      if try links[path] == nil ? isReplaceable(path) : tree.link(path) == links[path] { found.append(path) }
    }
    return found
  }

  private func hasOnlyLinks(_ folder: String, on device: UInt64?) throws(InstallerError) -> Bool {
    guard try tree.status(folder)?.device == device else { return false }
    for path in try tree.list(folder).map({ folder + "/" + $0 }) {
      if try tree.status(path)?.kind == .directory {
        // An empty one may be about to get a service's data.
        guard
          try folders.contains(path)
            ? true : tree.readLines(in: NodePaths.createdDirectories)?.contains(path) == true
        else { return false }
        guard try hasOnlyLinks(path, on: device) else { return false }
      } else {
        guard let target = links[path], try tree.link(path) == target else { return false }
      }
    }
    return true
  }
}
