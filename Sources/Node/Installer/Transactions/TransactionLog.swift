internal import Digests
internal import InstallerCalls

/// The write-ahead log from which `Recovery` finishes or undoes a transaction.
///
/// It has a line for each step, and is on the disk before any step is taken. Each line begins with a checksum. A line that a
/// crash has damaged is ignored, with all that follows. The checksum is cut from SHA-256, which the program has anyway.
struct TransactionLog {
  /// The ID that a record has in place of a release if there is none.
  static let noRelease: String = "-"

  private static let checksumLength: Int = 8
  private static let sizeLimit: Int = 16 << 20

  private let tree: NodeTree

  init(_ tree: NodeTree) { self.tree = tree }

  /// Returns the records before the first damaged line, or `nil` if no transaction is open.
  func readRecords() throws(InstallerError) -> [Record]? {
    guard let bytes = try tree.read(NodePaths.transactionLog, limit: Self.sizeLimit) else { return nil }
    var records: [Record] = []
    var remainder = bytes[...]
    while let lineEnd = remainder.firstIndex(of: ASCII.newline) {
      let line = remainder[..<lineEnd]
      let text = line.dropFirst(Self.checksumLength + 1)
      guard let record = Record(String(decoding: text, as: UTF8.self)),
        line.prefix(Self.checksumLength).elementsEqual(Self.checksum(of: Array(text), at: records.count))
      else { break }
      records.append(record)
      remainder = remainder[bytes.index(after: lineEnd)...]
    }
    return records
  }

  /// Opens a transaction by writing all its records to the log and syncing them to the disk.
  func begin(_ records: [Record]) throws(InstallerError) {
    var bytes: [UInt8] = []
    for (index, record) in records.enumerated() {
      let text = Array(record.text.utf8)
      bytes += Self.checksum(of: text, at: index) + [ASCII.space] + text + [ASCII.newline]
    }
    let path = NodePaths.transactionLog
    let file = tree.calls.openAppending(tree.root, path)
    guard file >= 0 else { throw InstallerError(failedTo: "open", path: path, errno: NodeErrno(-file)) }
    defer { _ = tree.calls.close(file) }
    try tree.write(bytes, to: file, path)
    let result = tree.calls.sync(file)
    guard result >= 0 else { throw InstallerError(failedTo: "sync", path: path, errno: NodeErrno(-result)) }
    try tree.sync(NodePaths.stateDirectory)
  }

  /// Ends the transaction by deleting the log durably.
  func remove() throws(InstallerError) {
    try tree.remove(NodePaths.transactionLog)
    try tree.sync(NodePaths.stateDirectory)
  }

  /// Returns the checksum of a line. It covers the line's index, so that a stray record of another transaction fails it.
  private static func checksum(of text: [UInt8], at index: Int) -> [UInt8] {
    Array(SHA256.digest(of: Array("\(index) ".utf8) + text).description.utf8.prefix(checksumLength))
  }
}
