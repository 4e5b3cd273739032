internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// The facts about a node that `status` shows, both as text and as JSON.
final class NodeState {
  let active: InstalledRelease?
  let previousID: String?
  let stagedID: String?
  /// Whether another run is in progress or was interrupted.
  let otherRun: InstallerLock.RunState
  let sequenceFloor: Int
  let confirmation: PendingConfirmation?
  let lease: Lease?
  let idleUnits: [(name: String, state: String)]
  /// The node's keys, or `nil` if it has none and needs none, because it has never had a bundle.
  let keys: InstallerStatus.Keys?
  /// The release's kernel settings that are not in effect.
  let lostSettings: [InstallerStatus.LostSetting]

  /// Reads the facts from the node.
  init(context: InstallerContext) throws(InstallerError) {
    let tree = context.tree
    active = try context.releases.loadActive()
    previousID = try InstalledRelease.readID(at: NodePaths.previous, in: tree)
    stagedID = try InstalledRelease.readID(at: NodePaths.staged, in: tree)
    otherRun = try InstallerLock(tree: tree).readRunState()
    sequenceFloor = try ReleaseTransaction.readSequenceFloor(in: tree)
    confirmation =
      ignoringIOErrors { () throws(InstallerError) in try PendingConfirmation.load(in: tree) } ?? nil
    lease = ignoringIOErrors { () throws(InstallerError) in try Lease.loadCurrent(in: tree) } ?? nil
    idleUnits = context.isRunningSystem ? IdleUnits(context: context).find(in: active) : []
    keys = Self.loadKeys(areRequired: active != nil, in: context)
    if context.isRunningSystem, tree.calls.user() == 0, let active {
      lostSettings = try KernelSettings(tree: tree).findLostSettings(of: active)
    } else {
      lostSettings = []
    }
  }

  /// Returns the node's keys or why they cannot be read, or `nil` if they are absent and not required.
  private static func loadKeys(areRequired: Bool, in context: InstallerContext) -> InstallerStatus.Keys? {
    let hasDirectory = ignoringIOErrors { () throws(InstallerError) in
      try context.tree.status(TrustStore.folder) != nil
    }
    guard areRequired || hasDirectory == true || context.options.keysDirectory != nil else { return nil }
    do throws(InstallerError) {
      let store = try context.loadTrustStore()
      return .init(trusted: store.trustedIDs, revoked: store.revokedIDs, threshold: store.threshold)
    } catch {
      return .init(trusted: [], revoked: [], threshold: 0, problem: error.message)
    }
  }
}
