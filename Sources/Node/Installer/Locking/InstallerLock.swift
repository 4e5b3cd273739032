internal import Bundles
internal import InstallerCalls

/// The file lock that a run holds while it changes the node's releases.
///
/// The work is a closure, and the locked file is closed after it. An object that unlocks in its `deinit` would be freed after
/// its last use, which an optimised build may place before the work.
struct InstallerLock {
  /// The state of the most recent run that took the lock.
  enum RunState {
    case ended, interrupted, running
    /// The run is in progress or was interrupted, but this user may not open the lock to find out which.
    case unknown
  }

  /// The number of attempts to take the lock. One is not enough, as `status` holds it briefly to see whether it is free.
  private static let attemptLimit: Int = 10
  private static let retryDelayMilliseconds: Int = 100

  let tree: NodeTree
  /// The file that is locked.
  var path: String = NodePaths.lock

  /// Runs the work while holding the lock. Throws if another installer still holds it after a short wait.
  func withLock<Value>(_ work: () throws(InstallerError) -> Value) throws(InstallerError) -> Value {
    let file = tree.calls.openAppending(tree.root, path)
    guard file >= 0 else { throw InstallerError(failedTo: "open", path: path, errno: NodeErrno(-file)) }
    defer { _ = tree.calls.close(file) }
    var result = tree.calls.tryLock(file)
    for _ in 1..<Self.attemptLimit where result == -NodeErrno.wouldBlock.number {
      tree.calls.pause(milliseconds: Self.retryDelayMilliseconds)
      result = tree.calls.tryLock(file)
    }
    guard result != -NodeErrno.wouldBlock.number else {
      throw InstallerError(.busy, "another imagegen-install is running on this node")
    }
    guard result >= 0 else { throw InstallerError(failedTo: "lock", path: path, errno: NodeErrno(-result)) }
    return try work()
  }

  /// Returns whether the most recent run has ended, was interrupted, or is still running.
  ///
  /// It holds the lock briefly, because a run's records show an interruption only if no run is in progress.
  func readRunState() throws(InstallerError) -> RunState {
    let file = tree.calls.openFile(tree.root, NodePaths.lock)
    if file == -NodeErrno.missing.number { return .ended }
    let result = file < 0 ? file : tree.calls.tryLock(file)
    defer { if file >= 0 { _ = tree.calls.close(file) } }
    if result == -NodeErrno.wouldBlock.number { return .running }
    guard try hasUnfinishedWork() else { return .ended }
    return result < 0 ? .unknown : .interrupted
  }

  /// Returns whether a run has left units to stop, start or reload, or an open transaction that awaits no `confirm`.
  private func hasUnfinishedWork() throws(InstallerError) -> Bool {
    let hasOpenTransaction = try tree.status(NodePaths.transactionLog) != nil
    let hasUnsettledUnits = try tree.status(NodePaths.unsettledUnits) != nil
    if hasOpenTransaction, try PendingConfirmation.load(in: tree) == nil { return true }
    return hasUnsettledUnits
  }
}
