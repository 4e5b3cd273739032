private import CHost

/// A directory of files that strangers wrote. While a task is in one, it reads nothing outside, wherever links lead,
/// and finds no program but git. An editor's unsaved texts take the place of their files.
public struct HostWorkspace: Sendable {
  @TaskLocal static var current: HostWorkspace?

  /// Absolute, without links.
  public let top: String
  /// By absolute path without links.
  private var unsaved: [String: [UInt8]] = [:]

  public init(_ top: String) { self.top = HostFile.real(top) }

  /// Lets a file have these bytes, also one that does not exist yet; `nil` for those on the disk.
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

  /// Throws if the task is in a workspace that the path leads out of.
  static func admit(_ path: String) throws(HostError) {
    guard let top = current?.top, WorkingFolder.relative(HostFile.real(path), to: top) == nil,
      HostFile.real(path) != top
    else { return }
    throw HostError(operation: "leave \(top) for", path: path, errno: linux_EXDEV)
  }

  static func admits(program name: String) -> Bool {
    current == nil || ["git", "env"].contains(name.split(separator: "/").last)
  }

  /// The text that takes the place of a file.
  static func unsaved(at path: String, limit: Int) throws(HostError) -> [UInt8]? {
    guard let unsaved = current?.unsaved, !unsaved.isEmpty, let bytes = unsaved[HostFile.real(path)] else {
      return nil
    }
    guard bytes.count <= limit else { throw HostError(operation: "read", path: path, errno: linux_EFBIG) }
    return bytes
  }

  /// What is known of a file that only the editor has.
  static func status(ofUnsaved path: String) -> FileStatus? {
    (try? unsaved(at: path, limit: .max)).map {
      FileStatus(kind: .file, size: $0.count, mode: 0o644, owner: 0, links: 1, inode: 0, changed: 0)
    }
  }

  /// The files of a directory that only the editor has.
  static func unsaved(in directory: String, beside entries: [DirectoryEntry]) -> [DirectoryEntry] {
    guard let unsaved = current?.unsaved, !unsaved.isEmpty else { return [] }
    let place = HostFile.real(directory)
    return unsaved.keys.filter { WorkingFolder.parent(of: $0) == place }.compactMap { path in
      path.split(separator: "/").last.map { DirectoryEntry(name: String($0), kind: .file) }
    }.filter { file in !entries.contains { $0.name == file.name } }
  }
}
