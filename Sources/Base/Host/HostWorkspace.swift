private import CHost

/// A directory of files that strangers wrote. While a task is in one, it sees nothing outside, wherever links lead,
/// and runs no program but `Git`. An editor's unsaved texts take the place of their files.
public struct HostWorkspace: Sendable {
  @TaskLocal static var current: HostWorkspace?

  /// Absolute, without links.
  public let top: String
  /// By absolute path without links.
  private var unsaved: [String: [UInt8]] = [:]

  public init(_ top: String) { self.top = HostFile.real(top) }

  /// Lets a file have these bytes, even if it or its directory does not exist yet; `nil` for those on the disk.
  public mutating func overlay(_ path: String, with bytes: [UInt8]?) { unsaved[HostFile.real(path)] = bytes }

  public func enter<Value, Failure: Error>(_ body: () throws(Failure) -> Value) throws(Failure) -> Value {
    try Self.$current.withValue(self) { Result(catching: body) }.get()
  }

  public nonisolated(nonsending) func enter<Value, Failure: Error>(
    _ body: nonisolated(nonsending) () async throws(Failure) -> Value
  ) async throws(Failure) -> Value {
    let result: Result<Value, Failure> = await Self.$current.withValue(self) {
      do throws(Failure) { return .success(try await body()) } catch { return .failure(error) }
    }
    return try result.get()
  }

  /// Whether a path is the top or below it, once all links are followed.
  public func contains(_ path: String) -> Bool {
    let found = HostFile.follow(path)
    return found.isCertain && Self.parts(of: found.path, below: top) != nil
  }

  /// Throws if the task is in a workspace that the path leads out of.
  static func admit(_ path: String) throws(HostError) {
    guard let current, !current.contains(path) else { return }
    var error = HostError(operation: "read", path: path, errno: linux_EXDEV)
    error.refusal = "it leads out of \(current.top)"
    throw error
  }

  /// Whether the task may learn that a name exists: in the workspace, and on the way to it.
  static func shows(_ path: String) -> Bool {
    guard let current else { return true }
    // A link inside is shown as a link, wherever it leads.
    let name = path.utf8.reversed().prefix { $0 != 47 }
    let isName = !name.isEmpty && !name.elementsEqual("..".utf8)
    if isName, current.contains(String(decoding: path.utf8.dropLast(name.count), as: UTF8.self) + ".") {
      return true
    }
    return current.contains(path) || parts(of: current.top, below: HostFile.real(path)) != nil
  }

  /// The text that takes the place of a file.
  static func unsaved(at path: String, limit: Int) throws(HostError) -> [UInt8]? {
    guard let unsaved = current?.unsaved, !unsaved.isEmpty, let bytes = unsaved[HostFile.real(path)] else {
      return nil
    }
    guard bytes.count <= limit else { throw HostError(operation: "read", path: path, errno: linux_EFBIG) }
    return bytes
  }

  /// What is known of a file that only the editor has, or of a directory that saving it would create.
  static func status(ofUnsaved path: String) -> FileStatus? {
    if let bytes = try? unsaved(at: path, limit: .max) {
      return FileStatus(
        kind: .file, size: bytes.count, mode: 0o644, owner: 0, links: 1, inode: 0, changed: 0, modified: 0)
    }
    guard !unsaved(in: path).isEmpty else { return nil }
    return FileStatus(
      kind: .directory, size: 0, mode: 0o755, owner: 0, links: 1, inode: 0, changed: 0, modified: 0)
  }

  /// The names in a directory that lead to unsaved texts.
  static func unsaved(in directory: String) -> Set<DirectoryEntry> {
    guard let unsaved = current?.unsaved, !unsaved.isEmpty else { return [] }
    let place = HostFile.real(directory)
    return Set(
      unsaved.keys.compactMap { path in
        guard let parts = parts(of: path, below: place), let name = parts.first else { return nil }
        return DirectoryEntry(name: name, kind: parts.count == 1 ? .file : .directory)
      })
  }

  /// Compares bytes: equal strings may be the names of two directories.
  private static func parts(of path: String, below directory: String) -> [String]? {
    let (parts, start) = (path.utf8.split(separator: 47), directory.utf8.split(separator: 47))
    guard parts.starts(with: start, by: { $0.elementsEqual($1) }) else { return nil }
    return parts.dropFirst(start.count).map { String(decoding: $0, as: UTF8.self) }
  }
}
