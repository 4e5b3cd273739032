internal import Bundles
internal import InstallerCalls

/// The paths at which a release wants a symbolic link or nothing, and the host's files that wait under hidden names meanwhile.
///
/// A path enters the record before it changes, and leaves it afterwards. So each step can be repeated after an interruption.
struct ReplacedPaths {
  /// What the record says about a path.
  private enum State: String {
    /// The host had something there, which is to return.
    case hidden
    /// The host had nothing there, and the release has a link.
    case linked
    /// Neither has anything there.
    case empty
  }

  private let tree: NodeTree
  /// The raw `State` of each path.
  private var record: [String: String]

  init(_ tree: NodeTree) throws(InstallerError) {
    self.tree = tree
    record = try tree.readWordsByPath(in: NodePaths.replacedPaths) ?? [:]
  }

  /// The paths at which something of the host's is hidden, in order.
  var hiddenPaths: [String] { record.keys.filter { record[$0] == State.hidden.rawValue }.sorted() }

  /// Makes the node's links and absent paths those of a release, or the host's own for `nil`.
  static func update(in tree: NodeTree, for release: InstalledRelease?) throws(InstallerError) {
    var paths = try ReplacedPaths(tree)
    try paths.restore(exceptThoseOf: release)
    guard let baseline = release?.manifest.baseline else { return }
    for path in baseline.replacedPaths { try paths.replace(path, withLinkTo: baseline.links[path]) }
  }

  /// Returns the paths at which the node does not have what a release asks for.
  static func findDifferences(in tree: NodeTree, from release: InstalledRelease) throws(InstallerError)
    -> [String]
  {
    let baseline = release.manifest.baseline
    var paths: [String] = []
    for path in baseline.replacedPaths {
      if try !isAsWanted(path, target: baseline.links[path], in: tree) { paths.append(path) }
    }
    return paths
  }

  /// Gives the host back the paths that a release does not replace.
  mutating func restore(exceptThoseOf release: InstalledRelease?) throws(InstallerError) {
    let wanted = release?.manifest.baseline.replacedPaths ?? []
    for path in record.keys.sorted() where !wanted.contains(path) {
      if try tree.hasDirectories(above: path) { try restore(path) }
      record[path] = nil
      try save()
    }
  }

  private static func isAsWanted(_ path: String, target: String?, in tree: NodeTree) throws(InstallerError)
    -> Bool
  {
    guard try tree.find(path) != nil else { return target == nil }
    guard let target else { return false }
    return try tree.link(path) == target
  }

  private static func backupPath(for path: String) -> String {
    NodePaths.hiddenSibling(of: path, kind: "original")
  }

  /// Brings back what the host had at a path. A file that has appeared there since stays, as it may have newer data.
  private func restore(_ path: String) throws(InstallerError) {
    let backup = Self.backupPath(for: path)
    let kind = try tree.status(path)?.kind
    let state = State(rawValue: record[path] ?? "")
    guard kind == nil || kind == .link else { return }
    if state == .hidden, try tree.status(backup) != nil {
      try tree.remove(path)
      try tree.rename(backup, to: path)
    } else if state == .linked {
      try tree.remove(path)
    }
    try tree.sync(NodePaths.parent(of: path))
  }

  private mutating func replace(_ path: String, withLinkTo target: String?) throws(InstallerError) {
    let backup = Self.backupPath(for: path)
    let isOccupied = try tree.find(path) != nil
    let isNew = record[path] == nil
    if isNew, try tree.find(backup) != nil { try setAside(backup, as: backup) }
    let isHidden = isNew ? isOccupied : record[path] == State.hidden.rawValue
    let state: State = isHidden ? .hidden : target == nil ? .empty : .linked
    if record.updateValue(state.rawValue, forKey: path) != state.rawValue { try save() }

    if isHidden, isOccupied, try tree.status(backup) == nil {
      try tree.rename(path, to: backup)
    } else if try Self.isAsWanted(path, target: target, in: tree) {
      return
    } else if isOccupied, try tree.status(path)?.kind != .link {
      try setAside(path, as: backup)
    }
    if let target { try makeLink(to: target, at: path) } else { try tree.remove(path) }
    try tree.sync(NodePaths.parent(of: path))
  }

  /// Renames a file that somebody has put in the way to an unused name that begins like `name`.
  private func setAside(_ path: String, as name: String) throws(InstallerError) {
    try tree.rename(path, to: try ReleaseTransaction.findSetAsidePath(for: name, in: tree))
  }

  /// Creates or replaces a link in one step.
  private func makeLink(to target: String, at path: String) throws(InstallerError) {
    let temporaryPath = NodePaths.hiddenSibling(of: path, kind: "new")
    try tree.makeDirectories(NodePaths.parent(of: path))
    try tree.remove(temporaryPath)
    try tree.makeLink(target, at: temporaryPath)
    try tree.rename(temporaryPath, to: path)
  }

  private func save() throws(InstallerError) { try tree.writeRecord(record, in: NodePaths.replacedPaths) }
}
