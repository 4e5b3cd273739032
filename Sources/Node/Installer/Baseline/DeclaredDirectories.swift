internal import Bundles
internal import InstallerCalls

/// Creates the directories that a release declares and sets their rights. Nothing inside them is ever changed.
///
/// A record has the rights that each directory had before, which return when no release names them.
struct DeclaredDirectories {
  /// The record's word for a directory that did not exist.
  private static let createdMarker: String = "created"

  /// The owner, the group and the mode of a directory. Each is `nil` where it is to stay as it is.
  private typealias Rights = [UInt32?]

  private let tree: NodeTree
  /// The original rights as `OWNER:GROUP:MODE`, with only those that a release has set, or `createdMarker`.
  private var record: [String: String]

  init(_ tree: NodeTree) throws(InstallerError) {
    self.tree = tree
    record = try tree.readWordsByPath(in: NodePaths.directoryRights) ?? [:]
  }

  /// Returns the directories of a release that are missing, or that have other rights than it names.
  static func findDifferences(
    in tree: NodeTree, from release: InstalledRelease, accounts: Accounts
  ) throws(InstallerError) -> [String] {
    var paths: [String] = []
    for directory in release.manifest.baseline.directories {
      let current = try readRights(of: directory.path, in: tree)
      let wanted = try rights(of: directory, accounts: accounts)
      if current.map({ merging(wanted, over: $0) != $0 }) ?? true { paths.append(directory.path) }
    }
    return paths
  }

  /// Makes the node's directories those of a release, or gives them back to the host for `nil`.
  mutating func update(for release: InstalledRelease?) throws(InstallerError) {
    let directories = release?.manifest.baseline.directories ?? []
    for path in record.keys.sorted().reversed() where !directories.contains(where: { $0.path == path }) {
      try giveBack(path)
    }
    guard !directories.isEmpty else { return }
    let accounts = try Accounts(tree)
    for directory in directories { try take(directory, accounts: accounts) }
  }

  /// Creates the directories of a staged release that are missing, for the tasks that run before the switch.
  mutating func createMissingDirectories(of release: InstalledRelease) throws(InstallerError) {
    for directory in release.manifest.baseline.directories {
      guard try tree.find(directory.path) == nil, try !hasLink(above: directory.path) else { continue }
      try take(directory, accounts: try Accounts(tree))
    }
  }

  private func hasLink(above path: String) throws(InstallerError) -> Bool {
    for ancestor in NodePaths.ancestors(of: path) where try tree.find(ancestor)?.kind == .link { return true }
    return false
  }

  private mutating func take(
    _ directory: BundleManifest.DeclaredDirectory, accounts: Accounts
  ) throws(InstallerError) {
    let path = directory.path
    var wanted = try Self.rights(of: directory, accounts: accounts)
    let current = try Self.readRights(of: path, in: tree)
    guard let current, record[path] != Self.createdMarker else {
      try write(Self.createdMarker, for: path)
      try tree.makeDirectories(path)
      let owner = try accounts.requireOwner(named: directory.owner ?? "root", of: path)
      // What an earlier release has set and this one does not name stays, as on any directory that exists.
      return try setRights(
        current == nil ? Self.merging(wanted, over: [owner.user, owner.group, 0o755]) : wanted, of: path)
    }
    let recorded = originalRights(of: path)
    let original = Self.merging(recorded, over: current)
    let toRecord: Rights = wanted.indices.map { wanted[$0] == nil ? nil : original[$0] }
    try write(Self.text(of: Self.merging(toRecord, over: recorded)), for: path)
    wanted = Self.merging(wanted, over: recorded)
    try setRights(wanted, of: path)
    try write(Self.text(of: toRecord), for: path)
  }

  /// Restores the rights of a directory that the host had, and removes one that a release has created if it is empty.
  private mutating func giveBack(_ path: String) throws(InstallerError) {
    if record[path] != Self.createdMarker {
      try setRights(originalRights(of: path), of: path)
    } else if try tree.find(path)?.kind == .directory {
      // This fails for a mount point, which stays.
      _ = ignoringIOErrors { () throws(InstallerError) in try tree.removeEmptyFolder(path) }
    }
    try write(nil, for: path)
  }

  private func setRights(_ wanted: Rights, of path: String) throws(InstallerError) {
    guard let current = try Self.readRights(of: path, in: tree) else { return }
    let next = Self.merging(wanted, over: current)
    guard next != current, let owner = next[0], let group = next[1], let mode = next[2] else { return }
    try tree.inFolder(path) { descriptor throws(InstallerError) in
      let result = min(
        tree.calls.changeOwner(descriptor, owner, group), tree.calls.changeMode(descriptor, mode))
      guard result >= 0 else { throw tree.failure("set the rights of", path, NodeErrno(-result)) }
    }
  }

  private func originalRights(of path: String) -> Rights {
    let fields = (record[path] ?? "").components(separatedBy: ":").map { UInt32($0) }
    return fields.count == 3 ? fields : [nil, nil, nil]
  }

  private mutating func write(_ word: String?, for path: String) throws(InstallerError) {
    guard record[path] != word else { return }
    record[path] = word
    try tree.writeRecord(record, in: NodePaths.directoryRights)
  }

  private static func text(of rights: Rights) -> String {
    rights.map { $0.map { String($0) } ?? "-" }.joined(separator: ":")
  }

  private static func merging(_ rights: Rights, over others: Rights) -> Rights {
    rights.indices.map { rights[$0] ?? others[$0] }
  }

  /// Returns `nil` if no directory is at the path.
  private static func readRights(of path: String, in tree: NodeTree) throws(InstallerError) -> Rights? {
    guard let status = try tree.find(path), status.kind == .directory else { return nil }
    return [status.owner, status.group, status.mode]
  }

  private static func rights(
    of directory: BundleManifest.DeclaredDirectory, accounts: Accounts
  ) throws(InstallerError) -> Rights {
    let ids = try accounts.requireOwner(
      named: directory.owner ?? "root", group: directory.group, of: directory.path)
    return [
      directory.owner == nil ? nil : ids.user, directory.group == nil ? nil : ids.group,
      directory.mode.map { UInt32($0) },
    ]
  }
}
