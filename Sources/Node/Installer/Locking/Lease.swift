internal import Bundles
internal import Encodings
internal import InstallerCalls

/// Which rollout a node belongs to for a while, so that two operators, or one and a CI job, do not change it in turns. It ends
/// by itself, and with the machine's next start.
struct Lease {
  let rolloutID: String
  /// Seconds since 1970, for people.
  let since: Int
  /// By the clock of this boot, in milliseconds.
  let end: Int

  private init(run: String, since: Int, end: Int) {
    (self.rolloutID, self.since, self.end) = (run, since, end)
  }

  private init?(_ bytes: [UInt8]) {
    let words = bytes.split { $0 == 32 || $0 == 10 }.map { String(decoding: $0, as: UTF8.self) }
    guard words.count == 3, let since = Int(words[1]), let end = Int(words[2]),
      Self.isValidRolloutID(words[0])
    else {
      return nil
    }
    self.init(run: words[0], since: since, end: end)
  }

  /// Whether a text can name a rollout.
  static func isValidRolloutID(_ text: String) -> Bool {
    (1...200).contains(text.utf8.count) && text.utf8.allSatisfy { (33...126).contains($0) }
  }

  /// Who holds the node now.
  static func loadCurrent(in tree: NodeTree) throws(InstallerError) -> Lease? {
    guard try tree.status("run/imagegen")?.kind == .directory,
      let bytes = try tree.read(NodePaths.lease, limit: 512),
      let lease = Lease(bytes), lease.end > tree.calls.milliseconds()
    else { return nil }
    return lease
  }

  /// Takes or renews the lease, or gives it back where `seconds` is `nil`. An installation may run meanwhile: the file has a lock
  /// of its own.
  static func update(in tree: NodeTree, rolloutID run: String, seconds: Int?) throws(InstallerError) -> Lease?
  {
    guard try tree.status("run")?.kind == .directory else {
      throw InstallerError(failedTo: "open", path: "run", errno: .missing)
    }
    try tree.makeDirectories(NodePaths.parent(of: NodePaths.lease))
    return try InstallerLock(tree: tree, path: NodePaths.lease).withLock { () throws(InstallerError) in
      let holder = try loadCurrent(in: tree)
      if let holder, holder.rolloutID != run { throw holder.busyError(calls: tree.calls) }
      guard let seconds else {
        if holder != nil { try write([], tree) }
        return nil
      }
      let now = tree.calls.milliseconds()
      let lease = Lease(run: run, since: holder?.since ?? tree.calls.seconds(), end: now + seconds * 1000)
      try write(Array("\(run) \(lease.since) \(lease.end)\n".utf8), tree)
      return lease
    }
  }

  /// In its place: the lock is on this very file.
  private static func write(_ bytes: [UInt8], _ tree: NodeTree) throws(InstallerError) {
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

  /// Returns the error for a run that does not hold the lease.
  func busyError(calls: any InstallerCalls) -> InstallerError {
    InstallerError(
      .busy,
      "\(rolloutID) holds this node since \(Timestamp(secondsSince1970: since).text), for another \(secondsLeft(calls)) s",
      help:
        "wait, use --run \(rolloutID) if that is your run, or end it with `imagegen-install hold --end \(rolloutID)`"
    )
  }

  private func secondsLeft(_ calls: any InstallerCalls) -> Int {
    (max(0, end - calls.milliseconds()) + 999) / 1000
  }

  func status(calls: any InstallerCalls) -> InstallerStatus.Lease {
    InstallerStatus.Lease(
      run: rolloutID, since: Timestamp(secondsSince1970: since).text, seconds: secondsLeft(calls))
  }
}
