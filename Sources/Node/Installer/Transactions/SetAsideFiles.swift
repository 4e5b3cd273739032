internal import Bundles
internal import InstallerCalls

/// The record of the files that were *set aside*: renamed to `PATH.before-imagegen` to make way for a release.
///
/// The host's own files return when no release has their path any more. Edits of a release's files never return.
struct SetAsideFiles {
  /// The entry for a path at which the only file that was set aside is an edit.
  private static let editMarker: String = "edit"

  private let tree: NodeTree
  /// The suffix that each file has got, or `editMarker`, by original path. Earlier installers recorded nothing.
  private var suffixes: [String: String]

  /// Reads the record from the node.
  init(_ tree: NodeTree) throws(InstallerError) {
    self.tree = tree
    suffixes = try tree.readWordsByPath(in: NodePaths.setAside) ?? [:]
  }

  /// The sorted paths at which the host is known to have had a file of its own.
  var hostFilePaths: [String] { suffixes.keys.filter { suffixes[$0] != Self.editMarker }.sorted() }

  /// Returns the backup path of a host's file, such as `PATH.before-imagegen`, or `nil` if none is recorded.
  func recordedBackupPath(for path: String) -> String? {
    guard let suffix = suffixes[path], suffix != Self.editMarker else { return nil }
    return path + suffix
  }

  /// Returns the existing backup that is to return to a path: a package's file, or else the host's own.
  func findBackup(of path: String) throws(InstallerError) -> String? {
    let packageBackup = ObsoleteFiles.packageBackupPath(for: path)
    if try tree.find(packageBackup) != nil { return packageBackup }
    let suffix = suffixes[path] ?? ReleaseTransaction.setAsideSuffix
    guard suffix != Self.editMarker else { return nil }
    let hostBackup = path + suffix
    return try tree.find(hostBackup) == nil ? nil : hostBackup
  }

  /// Records for each file that a switch is about to back up whether it is the host's or an edited file of a release.
  ///
  /// Call it before the switch, because it takes disk space.
  mutating func recordRenames(
    _ renames: [(path: String, name: String)], from old: InstalledRelease?, to new: InstalledRelease
  ) throws(InstallerError) {
    let recordedSuffixes = suffixes
    let oldPaths = old?.paths ?? []
    let renamedOldPaths = renames.map { $0.path }.filter { oldPaths.contains($0) }
    try addUnrecordedBackups(of: oldPaths.subtracting(new.paths).union(renamedOldPaths))
    for (path, name) in renames where name.hasPrefix(path) {
      let suffix = String(decoding: Array(name.utf8.dropFirst(path.utf8.count)), as: UTF8.self)
      let isEdit = oldPaths.contains(path) || old?.owns(dropIn: path) == true
      if !isEdit {
        suffixes[path] = suffix
      } else if suffixes[path] == nil || suffixes[path] == suffix {
        suffixes[path] = Self.editMarker
      }
    }
    if suffixes != recordedSuffixes { try tree.writeRecord(suffixes, in: NodePaths.setAside) }
  }

  /// Adds entries for the `PATH.before-imagegen` files that an earlier installer left, so that a rollback finds them.
  private mutating func addUnrecordedBackups(of paths: Set<String>) throws(InstallerError) {
    let suffix = ReleaseTransaction.setAsideSuffix
    for path in paths where suffixes[path] == nil {
      if try tree.find(path + suffix) != nil { suffixes[path] = suffix }
    }
  }
}
