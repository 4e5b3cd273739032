private import CHost

extension HostFile {
  /// A file's path, the bytes that it is expected to have, and its new bytes.
  public typealias Change = (path: String, former: [UInt8], bytes: [UInt8])

  /// The earlier state of rewritten files, which is on the disk already, so that a full disk cannot prevent its return.
  public struct Undo {
    fileprivate var copies: [(file: PreparedFile, expectedBytes: [UInt8])] = []
    fileprivate var createdPaths: [String] = []

    /// Brings the earlier files back, and removes the new ones. Throws if another program has changed one meanwhile.
    public func perform() throws(HostError) {
      defer { discard() }
      try HostFile.lockingDirectories(copies.map(\.file.directory)) { () throws(HostError) in
        for (file, bytes) in copies { _ = try HostFile.requireUnchanged(file.path, from: bytes) }
        for path in createdPaths { try HostFile.removeTree(path) }
        try PreparedFile.putInPlace(copies.map(\.file))
      }
    }

    /// Keeps the new files, and deletes the earlier ones.
    public func discard() { for copy in copies { copy.file.discard() } }
  }

  /// A file that is complete under a temporary name.
  fileprivate struct PreparedFile {
    let directory: String
    let name: String
    let temporaryName: String

    var path: String { directory + "/" + name }

    static func putInPlace(_ files: [PreparedFile]) throws(HostError) {
      for file in files { try HostFolder(file.directory).rename(file.temporaryName, to: file.name) }
      for directory in Set(files.map(\.directory)) { try HostFolder(directory).sync() }
    }

    func discard() { try? HostFile.removeTree(directory + "/" + temporaryName) }
  }

  /// The seconds for which a rewrite waits for another one in the same directory.
  private static let lockSeconds: Int32 = 30

  /// Replaces what is in regular files, each in one step. Mode, owner and group stay, and so do links to them.
  ///
  /// All new files are on the disk before the first takes its place, so a full disk changes none. Of two programs that
  /// rewrite the same bytes at once, one gets an error with `isOutdated`.
  ///
  /// - Parameter created: Files that are made with them. It is an error if one is there by now.
  public static func rewrite(_ changes: [Change], creating created: [(path: String, bytes: [UInt8])] = [])
    throws(HostError)
  {
    _ = try rewrite(changes, creating: created, preparesUndo: false)
  }

  /// Rewrites files as `rewrite` does, and returns the means to undo that. The caller must perform or discard it.
  public static func rewriteReversibly(
    _ changes: [Change], creating created: [(path: String, bytes: [UInt8])] = []
  )
    throws(HostError) -> Undo
  {
    try rewrite(changes, creating: created, preparesUndo: true)
  }

  private static func rewrite(
    _ changes: [Change], creating created: [(path: String, bytes: [UInt8])], preparesUndo: Bool
  ) throws(HostError) -> Undo {
    // Syncing the file system also waits for the writes of other programs, which only pays for many files.
    let isLarge = changes.count + created.count > 64
    var changes = changes
    for index in changes.indices { changes[index].path = try resolved(changes[index].path) }
    var directories: [String] = []
    for path in changes.map(\.path) + created.map(\.path) { directories.append(try split(path).0) }
    var prepared: [PreparedFile] = []
    var undo = Undo(createdPaths: created.map(\.path))
    func prepare(_ bytes: [UInt8], for path: String, mode: UInt16?) throws(HostError) -> PreparedFile {
      let (directory, name) = try split(path)
      let temporaryName = try HostFolder(directory).prepare(
        name, with: bytes, mode: mode ?? 0o644, keepsOwner: mode != nil, syncs: !isLarge)
      return PreparedFile(directory: directory, name: name, temporaryName: temporaryName)
    }
    do throws(HostError) {
      try lockingDirectories(directories) { () throws(HostError) in
        for change in changes {
          let mode = try requireUnchanged(change.path, from: change.former)
          prepared.append(try prepare(change.bytes, for: change.path, mode: mode))
          if preparesUndo {
            undo.copies.append((try prepare(change.former, for: change.path, mode: mode), change.bytes))
          }
        }
        for file in created {
          guard try status(file.path) == nil else { throw HostError(outdated: file.path) }
          prepared.append(try prepare(file.bytes, for: file.path, mode: nil))
        }
        for directory in Set(directories) where isLarge { try HostFolder(directory).syncFileSystem() }
        try PreparedFile.putInPlace(prepared)
      }
    } catch {
      for file in prepared { file.discard() }
      undo.discard()
      throw error
    }
    return undo
  }

  /// Returns the mode of a regular file, and throws unless it has these bytes.
  fileprivate static func requireUnchanged(_ path: String, from bytes: [UInt8]) throws(HostError) -> UInt16 {
    guard let status = try status(path) else { throw HostError(outdated: path) }
    guard status.kind == .file else { throw HostError(operation: "rewrite", path: path, errno: linux_EINVAL) }
    guard status.size == bytes.count, try read(path, limit: max(bytes.count, 1)) == bytes else {
      throw HostError(outdated: path)
    }
    return status.mode
  }

  /// Does some work while no other rewrite runs in these directories. Their order rules out a deadlock.
  fileprivate static func lockingDirectories(_ directories: [String], work: () throws(HostError) -> Void)
    throws(HostError)
  {
    var descriptors: [Int32] = []
    defer { for descriptor in descriptors { linux_unlock(descriptor) } }
    for directory in Set(directories.map(real)).sorted() {
      let result = unsafe try directory.call("lock") { unsafe linux_lock_directory($0, lockSeconds) }
      descriptors.append(try HostError.check("lock", directory, result))
    }
    try work()
  }
}
