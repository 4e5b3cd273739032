internal import Bundles
internal import InstallerCalls

/// The record of the data directories that imagegen manages, and of the user that each belongs to.
///
/// A managed directory changes its owner when its service changes its user. All others are the host's, and keep their
/// owner and mode.
struct DataDirectories {
  /// The recorded owner of a directory that belongs to a dynamic user.
  private static let dynamicOwner: String = "-"
  /// The recorded owner of a directory whose change of owner has begun and may not have finished.
  private static let uncertainOwner: String = "?"

  private let tree: NodeTree
  /// The user that each managed directory was last given to, by path.
  private var owners: [String: String]
  private let hasStoredRecord: Bool
  /// The absolute paths of the directories that the operator has copied from their service's previous host.
  private let adoptedPaths: [String]

  /// Loads the record. Earlier installers kept none, so without one the directories that `active` took over count as managed.
  init(_ tree: NodeTree, active: InstalledRelease?, adopted: [String] = []) throws(InstallerError) {
    let storedOwners = try tree.readWordsByPath(in: NodePaths.dataDirectoryOwners)
    self.tree = tree
    adoptedPaths = adopted
    owners = storedOwners ?? [:]
    hasStoredRecord = storedOwners != nil
    guard !hasStoredRecord, let active else { return }
    for directory in active.dataDirectories(in: tree) where directory.isTaken {
      owners[directory.path] = directory.user ?? Self.dynamicOwner
    }
  }

  /// The sorted paths of the managed directories of all releases so far.
  var paths: [String] { owners.keys.sorted() }

  /// Returns a directory's status if it holds the host's data and the release would change its owner or mode.
  func statusIfEndangered(
    _ directory: DataDirectory, by manifest: BundleManifest, accounts: Accounts
  ) throws(InstallerError) -> NodeStatus? {
    guard directory.isTaken, let status = try statusIfOwnedByHost(directory, of: manifest) else { return nil }
    guard let user = directory.user, let owner = accounts.owner(named: user) else { return status }
    let keepsOwner = owner.user == status.owner && owner.group == status.group
    let keepsMode = directory.mode == nil || directory.mode == status.mode
    return keepsOwner && keepsMode ? nil : status
  }

  /// Records that imagegen may change the owners of a release's data directories, except those that stay the host's.
  ///
  /// Call this after the release has passed its checks, and before anything creates the directories.
  mutating func claim(
    _ directories: [DataDirectory], of manifest: BundleManifest, accounts: Accounts
  ) throws(InstallerError) {
    let previousOwners = owners
    for directory in directories where owners[directory.path] == nil && directory.hasOwner {
      if try tree.resolved(directory.path) == nil {
        owners[directory.path] = directory.user ?? Self.dynamicOwner
        continue
      }
      let isOwnedByHost = try statusIfOwnedByHost(directory, of: manifest) != nil
      // Endangered data gets this far only if the operator has skipped the rule that protects it.
      let isWaived = try statusIfEndangered(directory, by: manifest, accounts: accounts) != nil
      if !isOwnedByHost || isWaived { owners[directory.path] = Self.uncertainOwner }
    }
    let needsFirstRecord = !hasStoredRecord && !(owners.isEmpty && directories.isEmpty)
    guard owners != previousOwners || needsFirstRecord else { return }
    try tree.writeRecord(owners, in: NodePaths.dataDirectoryOwners)
  }

  /// Changes the owners of the data directories that imagegen manages to the users that the release names.
  ///
  /// systemd does not do that for directories of tmpfiles.d(5), or for one that it has mapped for a dynamic user.
  mutating func updateOwners(
    for release: InstalledRelease, using manager: ServiceManager, isRollback: Bool
  ) throws(InstallerError) {
    guard hasStoredRecord else { return }
    let directories = release.dataDirectories(in: tree)
    for directory in directories where directory.hasOwner {
      let user = directory.user ?? directory.ownerUnit.flatMap(manager.user)
      if user == nil, let unit = directory.ownerUnit {
        if isRollback { continue }
        throw InstallerError(.manager, "systemd does not say which user \(unit) runs as", unit: unit)
      }
      if user == nil {
        _ = ignoringIOErrors { () throws(InstallerError) in
          try DynamicUserLinks(tree: tree).removeLinks(obstructing: directory.path, keeping: directories)
        }
      }
      let owner = user ?? Self.dynamicOwner
      guard needsTransfer(directory, to: owner) else { continue }
      do throws(InstallerError) {
        try recordStartOfTransfer(of: directory, isRollback: isRollback)
        if let user { try transferFiles(in: directory, to: user, release: release, using: manager) }
      } catch {
        throw InstallerError(.rolledBack, error.message, unit: directory.unit)
      }
      _ = ignoringIOErrors { () throws(InstallerError) in try recordOwner(owner, of: directory) }
    }
  }

  /// Returns the file status of a directory of the host, or `nil` if it is missing or imagegen may change its owner.
  private func statusIfOwnedByHost(
    _ directory: DataDirectory, of manifest: BundleManifest
  ) throws(InstallerError) -> NodeStatus? {
    guard owners[directory.path] == nil, !adoptedPaths.contains("/" + directory.path),
      let resolvedPath = try tree.resolved(directory.path),
      let status = try tree.status(resolvedPath), status.kind == .directory
    else { return nil }
    guard directory.isTaken else { return status }
    // systemd's private directory holds only the data of dynamic users.
    if resolvedPath == NodePaths.privateState(for: directory.path) { return nil }
    // The profile's own volumes may outlive an installation.
    let isOnProfileVolume = manifest.mounts.contains { mount in
      mount.path != "/" && ("/" + resolvedPath + "/").hasPrefix(mount.path + "/")
    }
    if isOnProfileVolume { return nil }
    if try DynamicUserLinks(tree: tree).hasOnlyLinks(in: directory.path) { return nil }
    let isEmpty = try tree.list(resolvedPath).allSatisfy { $0 == "lost+found" }
    return isEmpty ? nil : status
  }

  /// Returns whether imagegen manages a directory's ownership and has yet to change it to `owner`.
  private func needsTransfer(_ directory: DataDirectory, to owner: String) -> Bool {
    guard let recordedOwner = owners[directory.path], recordedOwner != owner else { return false }
    // A unit that starts as root may run its daemon as the account that owns the adopted files.
    return !(recordedOwner == Self.uncertainOwner && owner == "root" && directory.ownerUnit != nil)
  }

  /// Records that a change of owner has begun. A rollback ignores a failure, because a full disk must not stop it.
  private mutating func recordStartOfTransfer(
    of directory: DataDirectory, isRollback: Bool
  ) throws(InstallerError) {
    do throws(InstallerError) {
      try recordOwner(Self.uncertainOwner, of: directory)
    } catch {
      if !isRollback { throw error }
    }
  }

  /// Sets a directory's owner in the record, and writes the record to the disk.
  private mutating func recordOwner(_ owner: String, of directory: DataDirectory) throws(InstallerError) {
    owners[directory.path] = owner
    try tree.writeRecord(owners, in: NodePaths.dataDirectoryOwners)
  }

  /// Stops a directory's unit, and gives the directory and its files to a user.
  ///
  /// It does nothing if the user already owns the directory itself, which chown(1) changes last.
  private func transferFiles(
    in directory: DataDirectory, to user: String, release: InstalledRelease, using manager: ServiceManager
  ) throws(InstallerError) {
    guard let resolvedPath = try tree.resolved(directory.path), let status = try tree.status(resolvedPath),
      let owner = try Accounts(tree).owner(named: user), owner.user != status.owner
    else { return }
    // imagegen has created only the mount point. The files of the share belong to its server.
    if try tree.hasNetworkShare(mountedAt: "/" + resolvedPath) { return }
    var command = ["chown", "-R", "-P", "-h"]
    if let unit = directory.unit {
      // The old process would keep creating files.
      manager.stopRemovedUnits([unit], extraSeconds: release.units.filter { $0.name == unit }.stopSeconds)
    } else {
      // Several accounts may write to a directory that does not belong to a single unit.
      command.append("--from=\(status.owner)")
    }
    command += ["\(owner.user):\(owner.group)", "/" + resolvedPath]
    guard tree.calls.run(command, input: [], outputLimit: 0, milliseconds: 3_600_000).status == 0 else {
      throw InstallerError(failedTo: "give \(user) the files in", path: directory.path, errno: .notPermitted)
    }
  }
}
