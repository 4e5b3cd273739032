internal import Digests
internal import InstallerCalls

/// What a transaction was about to do, for whoever finishes or undoes it: a line for each step, on the disk before the
/// step is taken. Each line carries the first digits of its digest; a line that a crash tore is none, and neither is
/// what follows it. SHA-256 is here already, so that a shorter sum would save nothing.
struct TransactionLog {
  /// A step.
  enum Record: Equatable {
    /// From which release, `-` for none, to which, and whether the new one was staged by this transaction.
    case begin(oldID: String, newID: String, stagesRelease: Bool)
    /// What `previous` names when all is done, `-` for nothing; without it that is the release from before.
    case previousRelease(String)
    /// A folder that was not there.
    case createDirectory(String)
    /// A foreign file that is moved out of the way, and the name it gets.
    case rename(String, to: String)

    var text: String {
      switch self {
      case .begin(let old, let new, let stages): "begin \(old) \(new) \(stages ? "stages" : "keeps")"
      case .previousRelease(let id): "leaves \(id)"
      case .createDirectory(let path): "made \(path)"
      case .rename(let path, let name) where name == ObsoleteFiles.packageBackupPath(for: path):
        "hidden \(path)"
      case .rename(let path, let name) where name == ObsoleteFiles.parkedPath(for: path): "parked \(path)"
      case .rename(let path, let name):
        // A path may have spaces: it is the last word.
        name == path + ReleaseTransaction.setAsideSuffix
          ? "kept \(path)"
          : "kept-as \(name.dropFirst((path + ReleaseTransaction.setAsideSuffix).utf8.count + 1)) \(path)"
      }
    }

    init?(_ text: String) {
      let (kind, rest) = Self.split(text)
      switch kind {
      case "begin":
        let words = rest.utf8.split(separator: 32).map { String(decoding: Array($0), as: UTF8.self) }
        guard words.count == 3 else { return nil }
        self = .begin(oldID: words[0], newID: words[1], stagesRelease: words[2] == "stages")
      case "leaves": self = .previousRelease(rest)
      case "made": self = .createDirectory(rest)
      case "kept": self = .rename(rest, to: rest + ReleaseTransaction.setAsideSuffix)
      case "hidden": self = .rename(rest, to: ObsoleteFiles.packageBackupPath(for: rest))
      case "parked": self = .rename(rest, to: ObsoleteFiles.parkedPath(for: rest))
      case "kept-as":
        let (number, path) = Self.split(rest)
        self = .rename(path, to: "\(path)\(ReleaseTransaction.setAsideSuffix).\(number)")
      default: return nil
      }
    }

    private static func split(_ text: String) -> (String, String) {
      guard let space = text.utf8.firstIndex(of: 32) else { return (text, "") }
      return (String(text[..<space]), String(text[text.utf8.index(after: space)...]))
    }
  }

  private let tree: NodeTree

  init(_ tree: NodeTree) { self.tree = tree }

  /// The records; `nil` when no transaction is under way.
  func readRecords() throws(InstallerError) -> [Record]? {
    guard let bytes = try tree.read(NodePaths.transactionLog, limit: 16 << 20) else { return nil }
    var records: [Record] = []
    var rest = bytes[...]
    while let end = rest.firstIndex(of: 10) {
      let line = rest[..<end]
      guard line.count > 9, let record = Record(String(decoding: line.dropFirst(9), as: UTF8.self)),
        line.prefix(8).elementsEqual(Self.sum(Array(line.dropFirst(9)), at: records.count))
      else { break }
      records.append(record)
      rest = rest[bytes.index(after: end)...]
    }
    return records
  }

  /// Begins a transaction: writes all that it is about to do, and has it on the disk.
  func begin(_ records: [Record]) throws(InstallerError) {
    var bytes: [UInt8] = []
    for (index, record) in records.enumerated() {
      let text = Array(record.text.utf8)
      bytes += Self.sum(text, at: index) + [32] + text + [10]
    }
    let file = tree.calls.openAppending(tree.root, NodePaths.transactionLog)
    if file < 0 {
      throw InstallerError(failedTo: "open", path: NodePaths.transactionLog, errno: NodeErrno(-file))
    }
    defer { _ = tree.calls.close(file) }
    try tree.write(bytes, to: file, NodePaths.transactionLog)
    let synced = tree.calls.sync(file)
    if synced < 0 {
      throw InstallerError(failedTo: "sync", path: NodePaths.transactionLog, errno: NodeErrno(-synced))
    }
    try tree.sync(NodePaths.stateDirectory)
  }

  /// Ends the transaction.
  func remove() throws(InstallerError) {
    try tree.remove(NodePaths.transactionLog)
    try tree.sync(NodePaths.stateDirectory)
  }

  /// The place is in the sum: a record of another transaction is none of this one.
  private static func sum(_ text: [UInt8], at index: Int) -> [UInt8] {
    Array(SHA256.digest(of: Array("\(index) ".utf8) + text).description.utf8.prefix(8))
  }
}
