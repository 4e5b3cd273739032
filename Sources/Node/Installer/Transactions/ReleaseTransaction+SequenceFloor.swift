internal import Bundles
internal import InstallerCalls

/// The *sequence floor* is the highest sequence that was ever active, and so the lowest that may be installed.
extension ReleaseTransaction {
  private static var temporaryFloorPath: String { NodePaths.sequenceFloor + NodePaths.temporarySuffix }

  /// Returns the lowest sequence number that a release may have to be installed, or 0 if none is recorded.
  ///
  /// If the record is damaged, the highest sequence of the kept releases takes its place.
  static func readSequenceFloor(in tree: NodeTree) throws(InstallerError) -> Int {
    if let floor = try readRecordedSequenceFloor(in: tree) { return floor }
    return try findHighestKeptSequence(in: tree)
  }

  /// Returns the floor to record when a sequence becomes active, or `nil` if the record needs no change.
  func findNewSequenceFloor(for sequence: Int) throws(InstallerError) -> Int? {
    guard let floor = try Self.readRecordedSequenceFloor(in: tree) else {
      return max(sequence, try Self.findHighestKeptSequence(in: tree))
    }
    return floor < sequence ? sequence : nil
  }

  /// Writes a sequence to the temporary file that `raiseSequenceFloor` renames into place.
  func writeTemporarySequenceFloor(_ sequence: Int, isDurable: Bool) throws(InstallerError) {
    try tree.createFile(Self.temporaryFloorPath, with: Array("\(sequence)\n".utf8), isDurable: isDurable)
  }

  /// Records a sequence atomically as the lowest that may be installed. It never lowers the floor.
  func raiseSequenceFloor(to sequence: Int) throws(InstallerError) {
    guard let floor = try findNewSequenceFloor(for: sequence) else { return }
    let temporaryPath = Self.temporaryFloorPath
    if try tree.status(temporaryPath) == nil { try writeTemporarySequenceFloor(floor, isDurable: true) }
    try tree.rename(temporaryPath, to: NodePaths.sequenceFloor)
  }

  /// Returns the recorded floor, 0 if there is no record, or `nil` if the record is damaged.
  private static func readRecordedSequenceFloor(in tree: NodeTree) throws(InstallerError) -> Int? {
    guard let lines = try tree.readLines(in: NodePaths.sequenceFloor) else { return 0 }
    return Int(lines.joined())
  }

  /// Returns the highest sequence of the releases that are or were active and are still on the node.
  private static func findHighestKeptSequence(in tree: NodeTree) throws(InstallerError) -> Int {
    let stagedID = try InstalledRelease.readID(at: NodePaths.staged, in: tree)
    var highest = 0
    for id in try ReleaseTransaction(tree).readReferencedReleaseIDs().sorted() where id != stagedID {
      guard let release = try InstalledRelease.loadIfSupported(id: id, in: tree) else { continue }
      highest = max(highest, release.manifest.sequence)
    }
    return highest
  }
}
