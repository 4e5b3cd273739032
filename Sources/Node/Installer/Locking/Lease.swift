internal import Bundles
internal import Encodings
internal import InstallerCalls

/// A rollout's temporary claim on the node, so that two operators, or one and a CI job, do not change it in turns.
///
/// It ends when it expires or the machine reboots.
struct Lease {
  private static let rolloutIDLengthLimit: Int = 200
  private static let recordSizeLimit: Int = 512

  let rolloutID: String
  /// The time at which the lease was first taken, in seconds since 1970. It is only displayed.
  private let startTime: Int
  /// The time at which the lease expires, in milliseconds of the monotonic clock.
  private let deadline: Int

  /// Returns whether a text can name a rollout: it must have 1 to 200 visible ASCII characters.
  static func isValidRolloutID(_ text: String) -> Bool {
    (1...rolloutIDLengthLimit).contains(text.utf8.count)
      && text.utf8.allSatisfy { ASCII.isPrintable($0) && $0 != ASCII.space }
  }

  /// Loads the node's lease. Returns `nil` if there is none, or if it is malformed or has expired.
  static func loadCurrent(in tree: NodeTree) throws(InstallerError) -> Lease? {
    guard try tree.status("run/imagegen")?.kind == .directory,
      let record = try tree.read(NodePaths.lease, limit: recordSizeLimit),
      let lease = parse(record), lease.deadline > tree.calls.milliseconds()
    else { return nil }
    return lease
  }

  /// Takes or renews the lease and returns it, or releases it if `seconds` is `nil`. Throws if another rollout holds it.
  ///
  /// An installation may run meanwhile, because the lease's file has its own lock.
  static func update(in tree: NodeTree, rolloutID: String, seconds: Int?) throws(InstallerError) -> Lease? {
    guard try tree.status("run")?.kind == .directory else {
      throw InstallerError(failedTo: "open", path: "run", errno: .missing)
    }
    try tree.makeDirectories(NodePaths.parent(of: NodePaths.lease))
    return try InstallerLock(tree: tree, path: NodePaths.lease).withLock { () throws(InstallerError) in
      let current = try loadCurrent(in: tree)
      if let current, current.rolloutID != rolloutID { throw current.busyError(calls: tree.calls) }
      guard let seconds else {
        if current != nil { try overwriteRecord(with: [], in: tree) }
        return nil
      }
      let deadline = tree.calls.milliseconds() + seconds * 1000
      let startTime = current?.startTime ?? tree.calls.seconds()
      try overwriteRecord(with: Array("\(rolloutID) \(startTime) \(deadline)\n".utf8), in: tree)
      return Lease(rolloutID: rolloutID, startTime: startTime, deadline: deadline)
    }
  }

  /// Returns the error for a run that does not hold the lease.
  func busyError(calls: any InstallerCalls) -> InstallerError {
    let startDate = Timestamp(secondsSince1970: startTime).text
    return InstallerError(
      .busy,
      "\(rolloutID) holds this node since \(startDate), for another \(remainingSeconds(calls: calls)) s",
      help:
        "wait, use --run \(rolloutID) if that is your run, or end it with `imagegen-install hold --end \(rolloutID)`"
    )
  }

  /// Returns the lease's holder, start date and remaining time, for JSON output.
  func status(calls: any InstallerCalls) -> InstallerStatus.Lease {
    InstallerStatus.Lease(
      run: rolloutID, since: Timestamp(secondsSince1970: startTime).text,
      seconds: remainingSeconds(calls: calls))
  }

  /// Returns the seconds until the lease expires, rounded up.
  private func remainingSeconds(calls: any InstallerCalls) -> Int {
    (max(0, deadline - calls.milliseconds()) + 999) / 1000
  }

  /// Parses a record of the form `ROLLOUT START DEADLINE`. Returns `nil` if it is malformed.
  private static func parse(_ record: [UInt8]) -> Lease? {
    let fields = record.split { $0 == ASCII.space || $0 == ASCII.newline }
      .map { String(decoding: $0, as: UTF8.self) }
    guard fields.count == 3, let startTime = Int(fields[1]), let deadline = Int(fields[2]),
      isValidRolloutID(fields[0])
    else { return nil }
    return Lease(rolloutID: fields[0], startTime: startTime, deadline: deadline)
  }

  /// Overwrites the lease's file in place. It cannot be replaced by renaming, because the lock is on this very file.
  private static func overwriteRecord(with bytes: [UInt8], in tree: NodeTree) throws(InstallerError) {
    let file = tree.calls.openAppending(tree.root, NodePaths.lease)
    guard file >= 0 else {
      throw InstallerError(failedTo: "open", path: NodePaths.lease, errno: NodeErrno(-file))
    }
    defer { _ = tree.calls.close(file) }
    let result = tree.calls.truncate(file, to: 0)
    guard result >= 0 else {
      throw InstallerError(failedTo: "write", path: NodePaths.lease, errno: NodeErrno(-result))
    }
    try tree.write(bytes, to: file, NodePaths.lease)
  }
}
