internal import InstallerCalls

/// The *sequence floor* is the highest sequence that was ever active, and so the lowest that may be installed.
extension ReleaseTransaction {
  private static var temporaryFloorPath: String { NodePaths.sequenceFloor + NodePaths.temporarySuffix }

  /// Returns the lowest sequence number that a release may have to be installed, or 0 if none is recorded.
  static func readSequenceFloor(in tree: NodeTree) throws(InstallerError) -> Int {
    let bytes = try tree.read(NodePaths.sequenceFloor, limit: 64) ?? []
    return Int(String(decoding: bytes.filter { $0 != ASCII.newline }, as: UTF8.self)) ?? 0
  }

  /// Writes a sequence to the temporary file that `raiseSequenceFloor` renames into place.
  func writeTemporarySequenceFloor(_ sequence: Int, isDurable: Bool) throws(InstallerError) {
    try tree.createFile(Self.temporaryFloorPath, with: Array("\(sequence)\n".utf8), isDurable: isDurable)
  }

  /// Records a sequence atomically as the lowest that may be installed. It never lowers the floor.
  func raiseSequenceFloor(to sequence: Int) throws(InstallerError) {
    guard try Self.readSequenceFloor(in: tree) < sequence else { return }
    let temporaryPath = Self.temporaryFloorPath
    if try tree.status(temporaryPath) == nil { try writeTemporarySequenceFloor(sequence, isDurable: true) }
    try tree.rename(temporaryPath, to: NodePaths.sequenceFloor)
  }
}
