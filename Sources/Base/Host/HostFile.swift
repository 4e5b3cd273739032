private import CHost

/// What a name in a folder stands for; links are not followed.
public enum FileKind: Hashable, Sendable {
  case file, directory, link, other
}

/// A name in a folder.
public struct DirectoryEntry: Hashable, Sendable {
  /// The name alone.
  public let name: String
  /// What it stands for.
  public let kind: FileKind

  /// Makes an entry.
  public init(name: String, kind: FileKind) {
    self.name = name
    self.kind = kind
  }
}

/// What is known of a file without opening it, see stat(2).
public struct FileStatus: Hashable, Sendable {
  /// What it is.
  public let kind: FileKind
  /// In bytes.
  public let size: Int
  /// Permission bits, with set-id bits and the sticky bit.
  public let mode: UInt16
  /// User number of the owner.
  public let owner: UInt32
  /// How many names the file has.
  public let links: Int
  /// The file's number in its file system.
  public let inode: UInt64
  /// When content or status last changed, in nanoseconds since 1970; unlike the time of writing nobody can set it.
  public let changed: Int
  /// When its content was last written, in the same way.
  public let modified: Int
}

/// Files by path. Every path may be relative to the working directory; a path with a NUL byte is
/// refused (EINVAL) because the system would see another one.
public enum HostFile {
  /// The bytes of a regular file; links are followed.
  ///
  /// EFBIG when there are more than `limit`, EISDIR for a folder, EINVAL for a pipe or a device.
  public static func read(_ path: String, limit: Int) throws(HostError) -> [UInt8] {
    try HostWorkspace.admit(path)
    if let bytes = try HostWorkspace.unsaved(at: path, limit: limit) { return bytes }
    let number = unsafe try path.check("open") { name in unsafe linux_open_file(LINUX_HERE, name, true) }
    return try HostFolder.read(HostDescriptor(number), limit: limit, path: path)
  }

  /// The bytes of a file or a pipe that a user has named, such as `<(pass show key)`; EFBIG beyond `limit`.
  public static func readStream(_ path: String, limit: Int) throws(HostError) -> [UInt8] {
    try HostWorkspace.admit(path)
    let number = unsafe try path.check("open") { name in unsafe linux_open_stream(name) }
    return try HostDescriptor(number).read(limit: limit, expecting: 0, path: path)
  }

  /// All that the program is given on its standard input; EFBIG when there are more than `limit` bytes.
  public static func readInput(limit: Int) throws(HostError) -> [UInt8] {
    var result = 0
    let bytes = unsafe [UInt8](unsafeUninitializedCapacity: limit + 1) { buffer, filled in
      result = unsafe linux_fill(0, buffer.baseAddress, limit + 1)
      filled = max(result, 0)
    }
    _ = try HostError.check("read", "standard input", result)
    guard bytes.count <= limit else {
      throw HostError(operation: "read", path: "standard input", errno: linux_EFBIG)
    }
    return bytes
  }

  /// Replaces or makes a file: a new one beside it with this very mode from its first byte, synced,
  /// and renamed over the old one. A failure leaves the old one as it was.
  public static func write(_ bytes: [UInt8], to path: String, mode: UInt16) throws(HostError) {
    let (parent, name) = try split(path)
    let folder = try HostFolder(parent)
    try folder.replace(name, with: bytes, mode: mode)
  }

  /// The path that a link leads to in the end; the path itself where it is no link, or leads nowhere.
  public static func resolved(_ path: String) throws(HostError) -> String {
    var path = path
    for _ in 0..<40 {
      guard try status(path)?.kind == .link else { return path }
      let target = try target(of: path)
      path = target.hasPrefix("/") ? target : (try split(path).folder) + "/" + target
    }
    throw HostError(operation: "follow", path: path, errno: linux_ELOOP)
  }

  /// The absolute path without a link in any part. What does not exist stays as it is written, and so does a circle of links.
  public static func real(_ path: String) -> String { follow(path).path }

  /// The same, and whether every link on the way could be read. The system also follows those that this program cannot.
  static func follow(_ path: String) -> (path: String, isCertain: Bool) {
    let parts = { (text: String) in
      text.utf8.split(separator: 47).reversed().map { String(decoding: $0, as: UTF8.self) }
    }
    var waiting = parts(path.utf8.first == 47 ? path : (WorkingFolder().path ?? "") + "/" + path)
    var (done, links, isCertain) = ([String](), 0, true)
    func link(_ parts: [String]) -> String? {
      do throws(HostError) { return try target(of: "/" + parts.joined(separator: "/")) } catch {
        if ![linux_EINVAL, linux_ENOENT, linux_ENOTDIR].contains(error.errno) { isCertain = false }
        return nil
      }
    }
    while let part = waiting.popLast() {
      if part == ".." {
        _ = done.popLast()
      } else if links < 40, let text = link(done + [part]) {
        links += 1
        if text.utf8.first == 47 { done = [] }
        waiting += parts(text)
      } else if part != "." {
        done.append(part)
      }
    }
    return ("/" + done.joined(separator: "/"), isCertain)
  }

  /// The names in a folder, in order of their bytes.
  public static func list(_ path: String) throws(HostError) -> [DirectoryEntry] {
    try HostFolder(path).list()
  }

  /// What is known of a file; `nil` when there is none. A link is not followed.
  public static func status(_ path: String) throws(HostError) -> FileStatus? {
    guard HostWorkspace.shows(path) else { return nil }
    return try HostFolder.status(LINUX_HERE, path, path: path) ?? HostWorkspace.status(ofUnsaved: path)
  }

  /// Makes a folder and those above it; folders that are there are left as they are.
  public static func makeDirectories(_ path: String, mode: UInt16) throws(HostError) {
    do throws(HostError) {
      // Mostly the one above is there.
      try makeDirectory(path, mode: mode)
    } catch {
      guard error.isAbsence, let end = path.utf8.lastIndex(of: UInt8(ascii: "/")), end > path.startIndex
      else {
        throw error
      }
      try makeDirectories(String(path[..<end]), mode: mode)
      try makeDirectory(path, mode: mode)
    }
  }

  private static func makeDirectory(_ path: String, mode: UInt16) throws(HostError) {
    let result = unsafe try path.call("create") { name in
      unsafe linux_make_folder(LINUX_HERE, name, UInt32(mode))
    }
    if result == -linux_EEXIST {
      // A link to a folder will do: opening says so, or says why not.
      _ = try HostFolder(path)
      return
    }
    _ = try HostError.check("create", path, result)
    try HostFolder(path).setMode(mode)
  }

  /// Removes a file, a link, or a folder with all that is in it. Nothing there is no error.
  public static func removeTree(_ path: String) throws(HostError) {
    let result = unsafe try path.call("remove") { name in unsafe linux_remove_tree(LINUX_HERE, name) }
    if result != -linux_ENOENT { _ = try HostError.check("remove", path, result) }
  }

  /// Renames a file or folder, replacing a file that has the new name.
  public static func rename(_ path: String, to other: String) throws(HostError) {
    let result = unsafe try path.call("rename", and: other) { name, new in
      unsafe linux_rename(LINUX_HERE, name, LINUX_HERE, new)
    }
    _ = try HostError.check("rename", path, result)
  }

  /// Makes a symbolic link; EEXIST when the name is taken.
  public static func link(_ path: String, to target: String) throws(HostError) {
    try HostFolder.symlink(LINUX_HERE, path, to: target, path: path)
  }

  /// The target of a symbolic link; EINVAL when it is none.
  public static func target(of path: String) throws(HostError) -> String {
    try HostFolder.target(LINUX_HERE, path, path: path)
  }

  /// Sets a file's permission bits; links are followed.
  public static func setMode(_ mode: UInt16, of path: String) throws(HostError) {
    let number = unsafe try path.check("open") { name in unsafe linux_open_file(LINUX_HERE, name, true) }
    let file = HostDescriptor(number)
    _ = try HostError.check("change the mode of", path, linux_change_mode(file.number, UInt32(mode)))
  }

  /// Where what does not last goes: `TMPDIR`, or `/tmp`.
  public static var temporaryDirectory: String {
    HostEnvironment.value("TMPDIR").flatMap { $0.isEmpty ? nil : $0 } ?? "/tmp"
  }

  /// Makes a folder for this user alone, by default in `temporaryDirectory`; its name starts with `prefix`.
  public static func makeTemporaryDirectory(
    prefix: String, in folder: String = temporaryDirectory
  ) throws(HostError) -> String {
    let wish = folder + "/" + prefix + "-" + String(repeating: "X", count: 6)
    var bytes = Array(wish.utf8CString)
    _ = unsafe try HostError.check("create", wish, linux_make_temporary(&bytes))
    return String(decoding: bytes.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
  }

  /// The folder and the last part of a path.
  static func split(_ path: String) throws(HostError) -> (folder: String, name: String) {
    guard let slash = path.utf8.lastIndex(of: UInt8(ascii: "/")) else { return (".", path) }
    let name = String(path[path.utf8.index(after: slash)...])
    guard !name.isEmpty, name != ".", name != ".." else {
      throw HostError(operation: "write to", path: path, errno: linux_EISDIR)
    }
    return (slash == path.startIndex ? "/" : String(path[..<slash]), name)
  }
}
