internal import Bundles
internal import InstallerCalls

/// The record that a release is rolled back unless somebody confirms it in time.
///
/// The release's transaction stays open until then, so nothing of the previous release is gone, and the rollback is that
/// of any interrupted run. Removing the record confirms the release. Time is measured by the monotonic clock, which
/// restarts with each boot: the first reboot grants the time once more, and the next one grants none.
struct PendingConfirmation {
  let releaseID: String
  /// The time that the operator has to confirm.
  let seconds: Int
  /// Whether a reboot has already granted the time once more.
  var isRenewed: Bool = false

  private var encoded: [UInt8] { Array("\(releaseID) \(seconds)\(isRenewed ? " again" : "")\n".utf8) }

  /// Returns the confirmation that the active release is waiting for, if any.
  static func load(in tree: NodeTree) throws(InstallerError) -> PendingConfirmation? {
    guard let bytes = try tree.read(NodePaths.unconfirmed, limit: 256), let confirmation = decode(bytes),
      try InstalledRelease.readID(at: NodePaths.current, in: tree) == confirmation.releaseID,
      try tree.status(NodePaths.transactionLog) != nil
    else { return nil }
    return confirmation
  }

  /// Deletes /etc/imagegen/unconfirmed. If a release was waiting for confirmation, that confirms it.
  static func clear(in tree: NodeTree) throws(InstallerError) {
    guard try tree.status(NodePaths.unconfirmed) != nil else { return }
    try tree.remove(NodePaths.unconfirmed)
    try tree.sync(NodePaths.stateDirectory)
  }

  /// Writes /etc/imagegen/unconfirmed for the next release. It has to be on the disk before the transaction log.
  func write(to tree: NodeTree) throws(InstallerError) {
    try tree.createFile(NodePaths.unconfirmed, with: encoded, isDurable: true)
  }

  /// Returns the error for an attempt to change the node while this confirmation is pending.
  func pendingError(releaseTitle: String) -> InstallerError {
    let shortID = releaseID.prefix(InstalledRelease.shortIDLength)
    return InstallerError(
      rule: .unconfirmed, "the active release is not confirmed yet", subject: releaseTitle,
      help: "run `imagegen-install confirm \(shortID)`, or `rollback` to leave it")
  }

  /// Parses a record of the form `RELEASE SECONDS [again]`, or returns `nil` if it is malformed.
  private static func decode(_ bytes: [UInt8]) -> PendingConfirmation? {
    let fields = bytes.split { $0 == ASCII.space || $0 == ASCII.newline }.map {
      String(decoding: $0, as: UTF8.self)
    }
    guard fields.count >= 2, let seconds = Int(fields[1]), seconds >= 0 else { return nil }
    return PendingConfirmation(releaseID: fields[0], seconds: seconds, isRenewed: fields.count > 2)
  }

  // MARK: The countdown

  /// Records the present moment as the beginning of the time to confirm.
  static func startCountdown(in tree: NodeTree) throws(InstallerError) {
    try tree.writeVolatile("\(tree.calls.milliseconds())\n", to: NodePaths.countdownStart)
  }

  /// Returns the time that is left to confirm, or `nil` if no countdown has started since the boot.
  func remainingMilliseconds(in tree: NodeTree) throws(InstallerError) -> Int? {
    guard let bytes = try tree.read(NodePaths.countdownStart, limit: 64),
      let start = Int(String(decoding: bytes.filter { $0 != ASCII.newline }, as: UTF8.self))
    else { return nil }
    return max(0, start + seconds * 1000 - tree.calls.milliseconds())
  }

  /// Returns the seconds that are left to confirm, rounded up, or the whole time if the countdown cannot be read.
  func remainingSeconds(in tree: NodeTree) -> Int {
    let milliseconds =
      ignoringIOErrors { () throws(InstallerError) in try remainingMilliseconds(in: tree) } ?? nil
    return milliseconds.map { ($0 + 999) / 1000 } ?? seconds
  }

  /// Restarts the countdown after the first reboot. Returns the milliseconds that are left, which is 0 after a later one.
  func renewAfterReboot(in tree: NodeTree) throws(InstallerError) -> Int {
    guard !isRenewed else { return 0 }
    let renewed = PendingConfirmation(releaseID: releaseID, seconds: seconds, isRenewed: true)
    try tree.writeAtomically(renewed.encoded, to: NodePaths.unconfirmed, isDurable: true)
    try Self.startCountdown(in: tree)
    return seconds * 1000
  }
}
