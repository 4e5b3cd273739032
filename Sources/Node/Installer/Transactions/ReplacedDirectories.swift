internal import InstallerCalls

/// The paths that are a link in one release and a directory in the next, or the other way round.
///
/// The old link or directory is *parked* under a hidden name before the switch, and moves back if that is undone.
struct ReplacedDirectories {
  private let tree: NodeTree
  private let oldLinks: [String: String]
  /// All directories above the old release's links.
  private let oldDirectories: Set<String>

  init(_ tree: NodeTree, of old: InstalledRelease?) {
    self.tree = tree
    oldLinks = old?.links ?? [:]
    oldDirectories = Self.addingAncestors(to: oldLinks.keys.map(NodePaths.parent))
  }

  /// Returns whether an ancestor of a path is a link of the old release.
  func isBehindLink(_ path: String) -> Bool { NodePaths.ancestors(of: path).contains { oldLinks[$0] != nil } }

  /// Returns whether a directory exists only for the old release, and contains nothing but its links.
  func isReplaceable(_ directory: String) throws(InstallerError) -> Bool {
    guard oldDirectories.contains(directory), try tree.find(directory)?.kind == .directory else {
      return false
    }
    // Earlier installers did not record which directories they created, so /opt needs no record.
    if !directory.hasPrefix("opt/"), try !isRecordedAsCreated(directory) { return false }
    let parentDevice = try tree.status(NodePaths.parent(of: directory))?.device
    return try containsOnlyOldLinks(directory, onDevice: parentDevice)
  }

  /// Returns the sorted paths that change between link and directory with a new release. It does not look at the disk.
  func paths(replacedBy new: InstalledRelease?) -> [String] {
    guard let new else { return [] }
    let newDirectories = Self.addingAncestors(to: new.paths.map(NodePaths.parent))
    let replacedLinks = oldLinks.keys.filter(newDirectories.contains)
    let replacedDirectories = new.links.keys.filter(oldDirectories.contains)
    return (replacedLinks + replacedDirectories).sorted()
  }

  /// Returns the paths that change between link and directory and can be moved away, because they hold nothing foreign.
  func findPathsToPark(for new: InstalledRelease) throws(InstallerError) -> [String] {
    var pathsToPark: [String] = []
    for path in paths(replacedBy: new) where try tree.hasDirectories(above: path) {
      if let target = oldLinks[path] {
        if try tree.link(path) == target { pathsToPark.append(path) }
      } else if try isReplaceable(path) {
        pathsToPark.append(path)
      }
    }
    return pathsToPark
  }

  /// Returns the given directories together with all directories above them.
  private static func addingAncestors(to directories: [String]) -> Set<String> {
    Set(Set(directories).flatMap { NodePaths.ancestors(of: $0) + [$0] })
  }

  /// Returns whether the record of `CreatedDirectories` lists a directory.
  private func isRecordedAsCreated(_ directory: String) throws(InstallerError) -> Bool {
    try tree.readLines(in: NodePaths.createdDirectories)?.contains(directory) == true
  }

  /// Returns whether a directory tree is all on one device, and has only old links and the installer's directories.
  private func containsOnlyOldLinks(
    _ directory: String, onDevice device: UInt64?
  ) throws(InstallerError) -> Bool {
    guard try tree.status(directory)?.device == device else { return false }
    for name in try tree.list(directory) {
      let path = directory + "/" + name
      if try tree.status(path)?.kind == .directory {
        // A foreign directory counts even if it is empty, as it may be about to get a service's data.
        if !oldDirectories.contains(path), try !isRecordedAsCreated(path) { return false }
        guard try containsOnlyOldLinks(path, onDevice: device) else { return false }
      } else {
        guard let target = oldLinks[path], try tree.link(path) == target else { return false }
      }
    }
    return true
  }
}
