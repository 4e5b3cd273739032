internal import Bundles
internal import Digests
internal import Encodings
internal import InstallerCalls

/// The *sequence floor* is the highest sequence that was ever active, and so the lowest that may be installed.
extension ReleaseTransaction {
  private static var temporaryFloorPath: String { NodePaths.sequenceFloor + NodePaths.temporarySuffix }

  /// Returns the lowest sequence number that a release may have to be installed.
  ///
  /// The record may be missing, damaged or cut short, so the result is never less than the kept releases prove.
  static func readSequenceFloor(in tree: NodeTree) throws(InstallerError) -> Int {
    let transaction = ReleaseTransaction(tree)
    return max(try transaction.readRecordedSequenceFloor(), try transaction.findHighestKeptSequence())
  }

  /// Raises the record to what the kept releases prove, because the switch may delete the release that proves it.
  func repairSequenceFloor() throws(InstallerError) {
    if try raiseSequenceFloor(to: try findHighestKeptSequence()) { try tree.sync(NodePaths.stateDirectory) }
  }

  /// Writes the temporary file that `raiseSequenceFloor` renames into place, unless the floor is high enough already.
  func prepareSequenceFloor(for sequence: Int, isDurable: Bool) throws(InstallerError) {
    guard try readRecordedSequenceFloor() < sequence else { return }
    try tree.createFile(Self.temporaryFloorPath, with: Array("\(sequence)\n".utf8), isDurable: isDurable)
  }

  /// Records a sequence atomically as the lowest that may be installed, and returns whether the record was lower.
  @discardableResult
  func raiseSequenceFloor(to sequence: Int) throws(InstallerError) -> Bool {
    guard try readRecordedSequenceFloor() < sequence else { return false }
    if try tree.status(Self.temporaryFloorPath) == nil {
      try prepareSequenceFloor(for: sequence, isDurable: true)
    }
    try tree.rename(Self.temporaryFloorPath, to: NodePaths.sequenceFloor)
    return true
  }

  /// Returns the recorded floor, or 0 if the record is missing or not a number.
  private func readRecordedSequenceFloor() throws(InstallerError) -> Int {
    try tree.readLines(in: NodePaths.sequenceFloor).flatMap { Int($0.joined()) } ?? 0
  }

  /// Returns the highest sequence of the releases on the node. A staged or unconfirmed one does not count yet.
  private func findHighestKeptSequence() throws(InstallerError) -> Int {
    let stagedID = try InstalledRelease.readID(at: NodePaths.staged, in: tree)
    let unconfirmedID = try PendingConfirmation.load(in: tree)?.releaseID
    var highest = 0
    for id in try readReferencedReleaseIDs().sorted() where id != stagedID && id != unconfirmedID {
      highest = max(highest, try readSequence(ofRelease: id) ?? 0)
    }
    return highest
  }

  /// Returns a release's sequence, or `nil` if its manifest is missing or damaged.
  ///
  /// It does not load the release, which would take longer, and would fail for the format of a later version.
  private func readSequence(ofRelease id: String) throws(InstallerError) -> Int? {
    guard let bytes = try tree.read(NodePaths.set(id) + "/manifest.json", limit: BundleFormat.manifestLimit),
      id.hasPrefix(SHA256.digest(of: bytes).description)
    else { return nil }
    return (try? JSONReader.parse(bytes))?["sequence"]?.number
  }
}
