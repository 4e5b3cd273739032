internal import Bundles
internal import InstallerCalls

/// The lock that everything holds that changes a node's releases.
///
/// There is no object to hold: the work is a closure, and the lock is an open file that is closed after it. An object that
/// unlocks when it goes away would be freed after its last use, which an optimised build may place before the work.
struct InstallerLock {
  let tree: NodeTree
  /// The file that is locked.
  var path = NodePaths.lock

  /// How long another installer is waited for: `status` holds the lock for a moment to see whether it is free.
  private static let (attempts, pause) = (10, 100)

  /// Does the work while no other installer changes the node; refuses if one does.
  func withLock<Value>(_ work: () throws(InstallerError) -> Value) throws(InstallerError) -> Value {
    let file = tree.calls.openAppending(tree.root, path)
    guard file >= 0 else { throw InstallerError(failedTo: "open", path: path, errno: NodeErrno(-file)) }
    defer { _ = tree.calls.close(file) }
    var result = tree.calls.tryLock(file)
    for _ in 1..<Self.attempts where result == -NodeErrno.wouldBlock.number {
      tree.calls.pause(milliseconds: Self.pause)
      result = tree.calls.tryLock(file)
    }
    guard result != -NodeErrno.wouldBlock.number else {
      throw InstallerError(.busy, "another imagegen-install is running on this node")
    }
    guard result >= 0 else { throw InstallerError(failedTo: "lock", path: path, errno: NodeErrno(-result)) }
    return try work()
  }

  /// What the last run is doing.
  enum RunState {
    case ended, interrupted, running
    /// This user may not see the lock.
    case unknown
  }

  /// Looks while it holds the lock for a moment: what a run has left behind counts only if no run is under way.
  func readRunState() throws(InstallerError) -> RunState {
    let file = tree.calls.openFile(tree.root, NodePaths.lock)
    if file == -NodeErrno.missing.number { return .ended }
    let result = file < 0 ? file : tree.calls.tryLock(file)
    defer { if file >= 0 { _ = tree.calls.close(file) } }
    if result == -NodeErrno.wouldBlock.number { return .running }
    let (log, units) = (try tree.status(NodePaths.transactionLog), try tree.status(NodePaths.unsettledUnits))
    // The transaction of a release that waits for its confirmation is open, and not cut off.
    let waiting = log == nil ? nil : try Confirmation.loadPending(in: tree)
    if units == nil, log == nil || waiting != nil { return .ended }
    return result < 0 ? .unknown : .interrupted
  }
}
