/// Files for tar(1) on a node, put together in memory. Unlike the members of a bundle, they have modes and long paths.
///
/// libarchive converts names by the locale, and may fail. This writes the bytes of a name as they are.
public struct TarArchive: Sendable {
  private static let blockSize = 512
  private static let nameLimit = 100
  private var members: [UInt8] = []

  /// Has no files.
  public init() {}

  /// The archive, with the two empty blocks at its end.
  public var bytes: [UInt8] { members + repeatElement(0, count: 2 * Self.blockSize) }

  /// Adds a file of root's at a relative path.
  public mutating func add(_ content: [UInt8], as path: String, mode: UInt16) {
    // GNU's way to a long name is a member of its own before the file.
    if path.utf8.count > Self.nameLimit {
      append(Array(path.utf8) + [0], "././@LongLink", mode: 0, type: "L")
    }
    append(content, path, mode: mode, type: "0")
  }

  private mutating func append(_ content: [UInt8], _ name: String, mode: UInt16, type: String) {
    var header = [UInt8](repeating: 0, count: Self.blockSize)
    func put(_ text: String, at offset: Int) {
      for (index, byte) in text.utf8.prefix(Self.nameLimit).enumerated() { header[offset + index] = byte }
    }
    put(name, at: 0)
    // Mode, user, group, size and time. Some versions of tar warn of the time 0.
    for (number, offset) in [(Int(mode), 100), (0, 108), (0, 116), (content.count, 124), (1, 136)] {
      put(String(number, radix: 8), at: offset)
    }
    // The checksum counts its own field as blanks.
    put("        " + type, at: 148)
    put("ustar  ", at: 257)
    put(String(header.reduce(0) { $0 + Int($1) }, radix: 8) + "\0", at: 148)
    members += header + content
    members += repeatElement(0, count: -content.count & (Self.blockSize - 1))
  }
}
