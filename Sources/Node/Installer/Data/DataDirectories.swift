internal import Bundles
internal import InstallerCalls

/// Knows which data directories imagegen has created, and for whom. Those follow their service's user; all others are the
/// host's, and keep their owner and mode.
struct DataDirectories {
  private let tree: NodeTree
  /// The user that each one was last given to, by path.
  private var users: [String: String]
  private let isRecorded: Bool
  /// Absolute paths of those that the operator has copied from where their service was.
  private let adopted: [String]

  private static let dynamic: String = "-"
  /// A change of owner has begun, and may not have ended.
  private static let mixed: String = "?"

  /// Earlier installers kept no record, and their releases have taken what they name.
  init(_ tree: NodeTree, active: InstalledRelease?, adopted: [String] = []) throws(InstallerError) {
    (self.tree, self.adopted) = (tree, adopted)
    let recorded: [String: String]? = try tree.readWordsByPath(in: NodePaths.dataDirectoryOwners)
    (users, isRecorded) = (recorded ?? [:], recorded != nil)
    guard recorded == nil, let active else { return }
    for directory in active.dataDirectories(in: tree) where directory.isTaken {
      users[directory.path] = directory.user ?? Self.dynamic
    }
  }

  /// Of all releases so far, in order.
  var paths: [String] { users.keys.sorted() }

  /// What is there, if it is data of the host that a release would give another owner or mode.
  func statusIfEndangered(
    _ directory: DataDirectory, by manifest: BundleManifest, accounts: Accounts
  ) throws(InstallerError) -> NodeStatus? {
    guard directory.isTaken, let status = try foreign(directory, manifest) else { return nil }
    let owner: (user: UInt32, group: UInt32)? = directory.user.flatMap { accounts.owner(named: $0) }
    let isSame: Bool = owner.map { $0 == (status.owner, status.group) } ?? false
    return isSame && status.mode == directory.mode ?? status.mode ? nil : status
  }

  /// `nil` for a directory that is imagegen's or is about to be.
  private func foreign(
    _ directory: DataDirectory, _ manifest: BundleManifest
  ) throws(InstallerError) -> NodeStatus? {
    guard users[directory.path] == nil, !adopted.contains("/" + directory.path),
      let place = try tree.resolved(directory.path),
      let status = try tree.status(place), status.kind == .directory
    else { return nil }
    guard directory.isTaken else { return status }
    // Only a dynamic user's data is there, and the profile's own volumes may outlive an installation.
    let isOwn: Bool =
      place == NodePaths.privateState(for: directory.path)
      || manifest.mounts.contains { $0.path != "/" && ("/" + place + "/").hasPrefix($0.path + "/") }
    if isOwn { return nil }
    if try isOnlyLinks(directory.path) { return nil }
    return try tree.list(place).allSatisfy { $0 == "lost+found" } ? nil : status
  }

  /// Whether it has nothing but systemd's links to a dynamic user's directories further inside.
  private func isOnlyLinks(_ path: String) throws(InstallerError) -> Bool {
    guard path.hasPrefix("var/lib/"), try tree.find(path)?.kind == .directory else { return false }
    let entries: [String] = try tree.list(path).map { path + "/" + $0 }
    for entry in entries where try !isPrivateLink(entry) {
      guard try isOnlyLinks(entry) else { return false }
    }
    return !entries.isEmpty
  }

  private func isPrivateLink(_ path: String) throws(InstallerError) -> Bool {
    try tree.find(path) != nil
      ? try tree.link(path)?.hasSuffix("private/" + path.dropFirst(8)) == true : false
  }

  /// systemd cannot link a dynamic user's directory where the links of a former one, above or below it, are in the way.
  private func clearWay(to path: String, among all: [DataDirectory]) throws(InstallerError) {
    for above in NodePaths.ancestors(of: path) where !all.contains(where: { $0.path == above }) {
      if try isPrivateLink(above) { try tree.remove(above) }
    }
    if try isOnlyLinks(path) { try tree.removeTree(path) }
  }

  /// Before anything creates the directories of a release that the rules have let pass.
  mutating func claim(
    _ directories: [DataDirectory], of manifest: BundleManifest, accounts: Accounts
  ) throws(InstallerError) {
    let before: [String: String] = users
    for directory in directories
    where users[directory.path] == nil && directory.hasOwner {
      if try tree.resolved(directory.path) == nil {
        users[directory.path] = directory.user ?? Self.dynamic
        continue
      }
      let (found, waived) = (
        try foreign(directory, manifest), try statusIfEndangered(directory, by: manifest, accounts: accounts)
      )
      if found == nil || waived != nil { users[directory.path] = Self.mixed }
    }
    guard users != before || !isRecorded && !(users.isEmpty && directories.isEmpty) else { return }
    try tree.writeRecord(users, in: NodePaths.dataDirectoryOwners)
  }

  /// Gives imagegen's directories to the users that the active release names. systemd does not do that for those of
  /// tmpfiles.d, or for one that it has mapped for a dynamic user.
  mutating func updateOwners(
    for release: InstalledRelease, using manager: ServiceManager, isRollback: Bool
  ) throws(InstallerError) {
    guard isRecorded else { return }
    let all: [DataDirectory] = release.dataDirectories(in: tree)
    for directory in all where directory.hasOwner {
      let named: String? = directory.user ?? directory.ownerUnit.flatMap(manager.user)
      if named == nil, let unit = directory.ownerUnit {
        if isRollback { continue }
        throw InstallerError(
          .manager, "systemd does not say which user \(unit) runs as", unit: unit)
      }
      if named == nil {
        _ = ignoringIOErrors { () throws(InstallerError) in try clearWay(to: directory.path, among: all) }
      }
      let user: String = named ?? Self.dynamic
      guard let known = users[directory.path], known != user else { continue }
      // A unit that starts as root may run its daemon as the account that owns the adopted files.
      if known == Self.mixed, user == "root", directory.ownerUnit != nil { continue }
      do throws(InstallerError) {
        // A full disk must not stand in the way back.
        do throws(InstallerError) { try record(Self.mixed, directory) } catch {
          if !isRollback { throw error }
        }
        if let user = named, let status = try give(directory, to: user, release, manager),
          status != 0
        {
          throw InstallerError(
            failedTo: "give \(user) the files in", path: directory.path, errno: .notPermitted)
        }
      } catch {
        throw InstallerError(.rolledBack, error.message, unit: directory.unit)
      }
      _ = ignoringIOErrors { () throws(InstallerError) in try record(user, directory) }
    }
  }

  private mutating func record(_ user: String, _ directory: DataDirectory) throws(InstallerError) {
    users[directory.path] = user
    try tree.writeRecord(users, in: NodePaths.dataDirectoryOwners)
  }

  /// The status of chown(1), which changes the directory itself last; `nil` if there is nothing to do.
  private func give(
    _ directory: DataDirectory, to user: String, _ release: InstalledRelease, _ manager: ServiceManager
  ) throws(InstallerError) -> Int32? {
    guard let place = try tree.resolved(directory.path), let status = try tree.status(place),
      let owner = try Accounts(tree).owner(named: user), owner.user != status.owner
    else { return nil }
    // The old process would go on creating files.
    if let unit = directory.unit {
      manager.stopRemovedUnits([unit], extraSeconds: release.units.filter { $0.name == unit }.stopSeconds)
    }
    // Several accounts may write to a directory that is not one unit's.
    let chosen: [String] = directory.unit == nil ? ["--from=\(status.owner)"] : []
    return tree.calls.run(
      ["chown", "-R", "-P", "-h"] + chosen + ["\(owner.user):\(owner.group)", "/" + place], input: [],
      outputLimit: 0, milliseconds: 3_600_000
    ).status
  }
}
