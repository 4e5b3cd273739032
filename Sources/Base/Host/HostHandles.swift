private import CHost

/// An open regular file that is read piece by piece.
public struct HostReader: ~Copyable, Sendable {
  let descriptor: HostDescriptor
  /// The path it was opened by, for messages.
  public let path: String
  /// What it was when it was opened.
  public let status: FileStatus

  /// Opens a regular file; links are followed.
  public init(_ path: String) throws(HostError) {
    try HostWorkspace.admit(path)
    let number = unsafe try path.check("open") { name in unsafe linux_open_file(LINUX_HERE, name, true) }
    try self.init(HostDescriptor(number), path: path)
  }

  init(_ descriptor: consuming HostDescriptor, path: String) throws(HostError) {
    self.status = try Self.regularStatus(of: descriptor, path: path)
    self.descriptor = descriptor
    self.path = path
  }

  private static func regularStatus(
    of descriptor: borrowing HostDescriptor, path: String
  ) throws(HostError) -> FileStatus {
    let status = try descriptor.status(path: path)
    guard status.kind == .file else {
      let number = status.kind == .directory ? linux_EISDIR : linux_EINVAL
      throw HostError(operation: "read", path: path, errno: number)
    }
    return status
  }

  /// The next bytes: `count` of them, fewer only at the end.
  public func read(_ count: Int) throws(HostError) -> [UInt8] {
    try descriptor.fill(count, path: path)
  }

  /// `count` bytes from a place in it; fewer only at the end.
  public func read(_ count: Int, at offset: Int) throws(HostError) -> [UInt8] {
    try descriptor.fill(count, at: offset, path: path)
  }

  /// What `HostWriter.note` has said of it, unless it was written to since.
  public var note: String? {
    var bytes: [UInt8] = Array(repeating: 0, count: 256)
    let count: Int = unsafe linux_read_note(descriptor.number, HostWriter.noteName, &bytes, 256)
    let (text, stamp): (String, String) = (
      String(decoding: bytes.prefix(max(0, count)), as: UTF8.self), status.stamp
    )
    return text.hasPrefix(stamp) ? String(text.dropFirst(stamp.count)) : nil
  }

  /// All bytes from here to the end; EFBIG when there are more than `limit`.
  public func readAll(limit: Int) throws(HostError) -> [UInt8] {
    guard status.size <= limit else {
      throw HostError(operation: "read", path: path, errno: linux_EFBIG)
    }
    return try descriptor.read(limit: limit, expecting: status.size, path: path)
  }
}

/// A new file that is written piece by piece.
public struct HostWriter: ~Copyable, Sendable {
  let descriptor: HostDescriptor
  /// The path it was made by, for messages.
  public let path: String

  init(_ descriptor: consuming HostDescriptor, path: String) {
    self.descriptor = descriptor
    self.path = path
  }

  /// Writes all bytes.
  public func write(_ bytes: [UInt8]) throws(HostError) { try descriptor.write(bytes, path: path) }

  static let noteName: String = "user.imagegen"

  /// Keeps a short text with the finished file, if its file system has extended attributes.
  public func note(_ text: String) throws(HostError) {
    let bytes: [UInt8] = Array((try descriptor.status(path: path).stamp + text).utf8)
    _ = unsafe linux_write_note(descriptor.number, Self.noteName, bytes, bytes.count)
  }

  /// Sends the file to the disk.
  public func sync() throws(HostError) { try descriptor.sync(path: path) }
}

/// A file without a name, for what is too large to be held and is of no use to anybody else: however this program
/// ends, the system removes it.
public struct HostScratch: ~Copyable, Sendable {
  private let descriptor: HostDescriptor
  /// The folder whose file system it is on, for messages.
  private let folder: String

  /// Makes one on the file system of a folder.
  public init(in folder: String) throws(HostError) {
    let place = try HostFolder(folder)
    let number = linux_create_unnamed(place.descriptor.number)
    descriptor = HostDescriptor(try HostError.check("write to", folder, number))
    self.folder = folder
  }

  /// Adds bytes at the end.
  public func write(_ bytes: [UInt8]) throws(HostError) { try descriptor.write(bytes, path: folder) }

  /// `count` bytes from a place in it; fewer only at the end. Any number of threads may read at once.
  public func read(_ count: Int, at offset: Int) throws(HostError) -> [UInt8] {
    try descriptor.fill(count, at: offset, path: folder)
  }
}

extension FileStatus {
  fileprivate var stamp: String { "\(size) \(modified) " }
}
