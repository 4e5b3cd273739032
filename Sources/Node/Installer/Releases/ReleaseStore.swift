internal import Bundles
internal import InstallerCalls

/// Finds the releases that are on the node.
struct ReleaseStore {
  let context: InstallerContext

  static var noReleaseError: InstallerError { .init(.layout, "no release is installed") }

  private var tree: NodeTree { context.tree }

  /// Loads each release only once from now on. No release may be written or deleted until `stopCaching()` is called.
  func startCaching() { context.cachedReleases = [:] }

  func stopCaching() { context.cachedReleases = nil }

  /// Loads the active release, or returns `nil` if there is none.
  ///
  /// A damaged one is an error unless its rule is skipped, because its services may be running.
  func loadActive() throws(InstallerError) -> InstalledRelease? {
    guard let id = try InstalledRelease.readID(at: NodePaths.current, in: tree) else { return nil }
    if let cached = context.cachedReleases?[id] { return cached }
    let release = try InstalledRelease(id: id, in: tree)
    context.cachedReleases?[id] = release
    if release == nil, !context.options.skips(.edit) {
      throw InstallerError(
        rule: .edit, "the active release is damaged: its manifest is missing or was changed",
        subject: "/" + NodePaths.set(id), help: "run `install` with --skip ND041 to replace it")
    }
    return release
  }

  /// Loads the active release, and throws if there is none.
  func requireActive() throws(InstallerError) -> InstalledRelease {
    guard let release = try loadActive() else { throw Self.noReleaseError }
    return release
  }

  /// Returns the name of the active release for messages: `magnus 0.2.0`, or `no release`.
  func loadActiveTitle() throws(InstallerError) -> String { try loadActive()?.title ?? "no release" }

  /// Loads the active release, followed by those that are kept for a rollback, the most recent first.
  func loadHistory() throws(InstallerError) -> [InstalledRelease] {
    guard let active = try loadActive() else { return [] }
    var ids = active.earlierIDs
    // Sets of earlier installers have no list, and a release that became active again does not list its successor.
    if let previous = try InstalledRelease.readID(at: NodePaths.previous, in: tree), !ids.contains(previous) {
      ids.insert(previous, at: 0)
    }
    var earlier: [InstalledRelease] = []
    for id in ids {
      if let release = try loadIfSupported(id: id) { earlier.append(release) }
    }
    return [active] + earlier.kept(beside: active.manifest)
  }

  /// Loads a release. Returns `nil` if it is missing, damaged, or in the format of a later version.
  private func loadIfSupported(id: String) throws(InstallerError) -> InstalledRelease? {
    if let cached = context.cachedReleases?[id] { return cached }
    let release = try InstalledRelease.loadIfSupported(id: id, in: tree)
    context.cachedReleases?[id] = release
    return release
  }

  /// Returns the file contents that a new release can reuse.
  ///
  /// An unconfirmed release is left out, because it may be gone by the time that its files are needed.
  func loadKeptBlobs() throws(InstallerError) -> KeptBlobs {
    let unconfirmedID = try PendingConfirmation.load(in: tree)?.releaseID
    return KeptBlobs(
      tree: tree, releases: try loadHistory().filter { $0.id != unconfirmedID }, digests: context.digests)
  }

  /// Throws if the active release awaits its confirmation. Nothing is installed over a release that may be rolled back.
  func requireNoPendingConfirmation() throws(InstallerError) {
    guard let confirmation = try PendingConfirmation.load(in: tree) else { return }
    throw confirmation.pendingError(releaseTitle: try loadActiveTitle())
  }

  /// Returns an ID for a new release: its digest, followed by a number if a release that must stay has that ID.
  func findUnusedID(for digest: String, avoiding reservedID: String? = nil) throws(InstallerError) -> String {
    let previousID = try InstalledRelease.readID(at: NodePaths.previous, in: tree)
    var usedIDs = [previousID, reservedID].compactMap { $0 }
    if let activeID = try InstalledRelease.readID(at: NodePaths.current, in: tree) {
      usedIDs += [activeID] + (try InstalledRelease.readEarlierIDs(of: activeID, in: tree))
    }
    // A release that no list names any more may still have written files.
    let stagedID = try InstalledRelease.readID(at: NodePaths.staged, in: tree)
    usedIDs += try WrittenFiles.findReleasesWithTrees(in: tree).filter { $0 != stagedID }
    var id = digest
    var number = 2
    while usedIDs.contains(id) {
      id = "\(digest).\(number)"
      number += 1
    }
    return id
  }

  /// Reserves the disk space that a rollback to any kept release would need, as far as there is room.
  func refillDiskReserve() {
    DiskReserve(tree: tree).refill { () throws(InstallerError) in try loadHistory() }
  }
}
