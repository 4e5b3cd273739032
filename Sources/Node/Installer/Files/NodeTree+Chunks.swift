internal import InstallerCalls

/// Reads and writes files without holding all of their content in memory.
extension NodeTree {
  /// Allocates a buffer for one chunk of a file.
  static func makeReadBuffer() -> [UInt8] { [UInt8](repeating: 0, count: 128 << 10) }

  /// Reads a file and passes its content to the body, one chunk at a time.
  func readChunks(of path: String, body: ([UInt8]) throws(InstallerError) -> Void) throws(InstallerError) {
    try withFile(path) { file throws(InstallerError) in
      var buffer = Self.makeReadBuffer()
      var offset = 0
      while case let count = try fill(&buffer, from: file, at: offset, path), count > 0 {
        try body(Array(buffer.prefix(count)))
        offset += count
      }
    }
  }

  /// Creates a file from the chunks that `content` appends, without syncing it to the disk.
  ///
  /// `modified` is the file's modification time, or `nil` for the current time.
  func createFileFromChunks(
    _ path: String, mode: UInt32, owner: (user: UInt32, group: UInt32), modified: Int? = nil,
    content: (_ append: ([UInt8]) throws(InstallerError) -> Void) throws(InstallerError) -> Void
  ) throws(InstallerError) {
    try create(path, mode: mode, owner: owner, isDurable: false) { file throws(InstallerError) in
      try content { chunk throws(InstallerError) in try write(chunk, to: file, path) }
      // If this fails, the only cost is one more reload of systemd.
      if let modified { _ = calls.changeTime(file, modified) }
    }
  }
}
