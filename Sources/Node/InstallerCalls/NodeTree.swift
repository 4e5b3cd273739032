/// A node's file system below its root, with errors that say what failed where.
public struct NodeTree {
  /// The calls.
  public let calls: any InstallerCalls
  /// The open root.
  public let root: Int32
  /// What stands before paths in errors, where the open folder is a part of a tree: `opt/demo/`.
  let above: String

  /// Takes an open root.
  public init(calls: any InstallerCalls, root: Int32) {
    self.init(calls: calls, root: root, above: "")
  }

  /// Takes an open directory that is no node's root, and its absolute path for errors.
  public init(calls: any InstallerCalls, directory: Int32, path: String) {
    self.init(
      calls: calls, root: directory, above: path.utf8.first == 47 ? path.dropFirst() + "/" : path + "/")
  }

  init(calls: any InstallerCalls, root: Int32, above: String) {
    self.calls = calls
    self.root = root
    self.above = above
  }

  /// A failure at a path of this tree.
  public func failure(_ operation: String, _ path: String, _ reason: NodeErrno) -> InstallerError {
    InstallerError(failedTo: operation, path: fullPath(of: path), errno: reason)
  }

  /// Returns the path that messages show for a path of this tree, without the leading slash.
  public func fullPath(of path: String) -> String {
    path == "." && !above.isEmpty ? String(above.dropLast()) : above + path
  }

  private func check(_ result: Int32, _ operation: String, _ path: String) throws(InstallerError) {
    if result < 0 { throw failure(operation, path, NodeErrno(-result)) }
  }

  /// What a path is; `nil` when there is nothing.
  public func status(_ path: String) throws(InstallerError) -> NodeStatus? {
    switch calls.status(root, path) {
    case .success(let status): return status
    case .failure(let reason):
      if reason == .missing { return nil }
      throw failure("access", path, reason)
    }
  }

  /// Where a link leads; `nil` when there is none.
  public func link(_ path: String) throws(InstallerError) -> String? {
    guard let status = try status(path), status.kind == .link else { return nil }
    switch calls.readLink(root, path) {
    case .success(let target): return target
    case .failure(let reason):
      // The countdown and `status` take no lock, so a switch may have removed it meanwhile.
      if reason == .missing { return nil }
      throw failure("read the link", path, reason)
    }
  }

  /// Where a path leads when the links in it are followed, none of them out of the root: for looking at what the
  /// system brings, never for writing. `nil` when there is nothing.
  public func resolved(_ path: String) throws(InstallerError) -> String? {
    var todo = Array(
      path.utf8.split(separator: 47).map { String(decoding: Array($0), as: UTF8.self) }.reversed())
    var done: [String] = []
    var links = 0
    while let part = todo.popLast() {
      if part == "." { continue }
      if part == ".." {
        _ = done.popLast()
        continue
      }
      let here = (done + [part]).joined(separator: "/")
      guard let status = try status(here) else { return nil }
      guard status.kind == .link else {
        done.append(part)
        continue
      }
      links += 1
      guard links <= 40, let target = try link(here) else { return nil }
      if target.utf8.first == 47 { done = [] }
      todo += target.utf8.split(separator: 47).map { String(decoding: Array($0), as: UTF8.self) }.reversed()
    }
    return done.isEmpty ? "." : done.joined(separator: "/")
  }

  /// Opens a folder, works in it, closes it.
  public func inFolder<Value>(
    _ path: String, _ body: (Int32) throws(InstallerError) -> Value
  ) throws(InstallerError) -> Value {
    let folder = calls.openFolder(root, path)
    try check(folder, "open", path)
    defer { _ = calls.close(folder) }
    return try body(folder)
  }

  /// Opens a file, works on it, closes it.
  public func withFile<Value>(
    _ path: String, _ body: (Int32) throws(InstallerError) -> Value
  ) throws(InstallerError) -> Value {
    let file = calls.openFile(root, path)
    try check(file, "open", path)
    defer { _ = calls.close(file) }
    return try body(file)
  }

  /// Makes an open file's name and content outlive a crash of the machine, or a folder's entries.
  public func sync(_ path: String) throws(InstallerError) {
    try inFolder(path) { folder throws(InstallerError) in try check(calls.sync(folder), "sync", path) }
  }

  /// Makes all of the folder's file system outlive a crash of the machine.
  public func syncAll(_ path: String) throws(InstallerError) {
    try inFolder(path) { folder throws(InstallerError) in
      try check(calls.syncFileSystem(folder), "sync", path)
    }
  }

  /// A plain file's bytes; `nil` when there is none.
  public func read(_ path: String, limit: Int) throws(InstallerError) -> [UInt8]? {
    let file = calls.openFile(root, path)
    if file == -NodeErrno.missing.number { return nil }
    try check(file, "open", path)
    defer { _ = calls.close(file) }
    var bytes: [UInt8] = []
    var buffer = [UInt8](repeating: 0, count: 16 << 10)
    while true {
      let count = try fill(&buffer, from: file, at: bytes.count, path)
      if count == 0 { return bytes }
      bytes += buffer.prefix(count)
      // EFBIG.
      guard bytes.count <= limit else { throw failure("read", path, NodeErrno(27)) }
    }
  }

  /// Reads once.
  public func fill(
    _ buffer: inout [UInt8], from file: Int32, at offset: Int, _ path: String
  ) throws(InstallerError) -> Int {
    let count = unsafe buffer.withUnsafeMutableBytes { unsafe calls.read(file, $0, at: offset) }
    if count < 0 { throw failure("read", path, NodeErrno(Int32(-count))) }
    return count
  }

  /// Writes all of the bytes.
  public func write(_ bytes: [UInt8], to file: Int32, _ path: String) throws(InstallerError) {
    var done = 0
    while done < bytes.count {
      let start = done
      let written = unsafe bytes.withUnsafeBytes {
        unsafe calls.write(file, UnsafeRawBufferPointer(rebasing: $0[start...]))
      }
      if written < 0 { throw failure("write", path, NodeErrno(Int32(-written))) }
      // Nothing written and no error is what no file system says twice.
      if written == 0 { throw failure("write", path, .noSpace) }
      done += written
    }
  }

  /// Makes a file and has the body write it. One that is to be somebody else's is closed to all but root until it is
  /// theirs. With `isDurable` it is on the disk when this returns.
  public func create(
    _ path: String, mode: UInt32, owner: (user: UInt32, group: UInt32)? = nil, isDurable: Bool,
    _ body: (Int32) throws(InstallerError) -> Void
  ) throws(InstallerError) {
    let isRoots = owner.map { $0 == (0, 0) } ?? true
    let file = calls.create(root, path, mode: isRoots ? mode : 0o600)
    try check(file, "create", path)
    do throws(InstallerError) {
      try body(file)
      if let owner { try give(file, to: owner, path) }
      if !isRoots, mode != 0o600 { try check(calls.changeMode(file, mode), "change the mode of", path) }
      if isDurable { try check(calls.sync(file), "sync", path) }
    } catch {
      _ = calls.close(file)
      throw error
    }
    // A file system may keep its refusal until now.
    try check(calls.close(file), "close", path)
  }

  /// Looking costs less than giving a file to whom it belongs, which is a change to the disk.
  private func give(
    _ file: Int32, to owner: (user: UInt32, group: UInt32), _ path: String
  ) throws(InstallerError) {
    if case .success(let status) = calls.status(file), (status.owner, status.group) == owner { return }
    try check(calls.changeOwner(file, owner.user, owner.group), "change the owner of", path)
  }

  /// The path of a name in a directory, which may be the root itself.
  public static func path(of name: String, in folder: String) -> String {
    folder == "." ? name : folder + "/" + name
  }

  /// Makes a directory unless there is one, which others may make at the same time. Says whether it did.
  @discardableResult
  public func makeMissingFolder(_ path: String, mode: UInt32) throws(InstallerError) -> Bool {
    if try status(path)?.kind == .directory { return false }
    let result = calls.makeFolder(root, path, mode: mode)
    if result == -NodeErrno.exists.number, try status(path)?.kind == .directory { return false }
    try check(result, "create", path)
    return true
  }

  /// Makes a folder.
  public func makeFolder(_ path: String, mode: UInt32) throws(InstallerError) {
    try check(calls.makeFolder(root, path, mode: mode), "create", path)
  }

  /// Makes a symbolic link.
  public func makeLink(_ target: String, at path: String) throws(InstallerError) {
    try check(calls.makeLink(target, root, path), "create the link", path)
  }

  /// Renames, replacing what is there.
  public func rename(_ path: String, to other: String) throws(InstallerError) {
    try check(calls.rename(root, path, to: other), "rename", path)
  }

  /// Gives a file another name too; says whether its file system can do that.
  public func linkFile(_ path: String, in folder: NodeTree? = nil, at other: String) -> Bool {
    calls.linkFile(root, path, in: folder?.root ?? root, at: other) >= 0
  }

  /// Removes a file or link; that there is none is no failure.
  public func remove(_ path: String) throws(InstallerError) {
    let result = calls.remove(root, path)
    if result != -NodeErrno.missing.number { try check(result, "remove", path) }
  }

  /// Removes a folder if it is empty; says whether it is gone.
  @discardableResult
  public func removeEmptyFolder(_ path: String) throws(InstallerError) -> Bool {
    let result = calls.removeFolder(root, path)
    if result == -NodeErrno.missing.number { return true }
    if result == -NodeErrno.notEmpty.number || result == -NodeErrno.exists.number { return false }
    try check(result, "remove", path)
    return true
  }

  /// The names in a folder, in order.
  public func list(_ path: String) throws(InstallerError) -> [String] {
    try inFolder(path) { folder throws(InstallerError) in
      switch calls.list(folder) {
      case .success(let names): return names
      case .failure(let reason): throw failure("list", path, reason)
      }
    }
  }

  /// Removes what a path is, with all below it, following no link.
  public func removeTree(_ path: String) throws(InstallerError) {
    guard let status = try status(path) else { return }
    guard status.kind == .directory else { return try remove(path) }
    try inFolder(path) { folder throws(InstallerError) in
      let inner = NodeTree(calls: calls, root: folder, above: path == "." ? above : above + path + "/")
      for name in try inner.list(".") { try inner.removeTree(name) }
    }
    // A directory that has received a new file in the meantime stays, which is an error here.
    let result = calls.removeFolder(root, path)
    if result != -NodeErrno.missing.number { try check(result, "remove", path) }
  }
}
