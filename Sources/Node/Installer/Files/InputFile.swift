internal import Bundles
internal import InstallerCalls

/// Reads files that the command line names. Their paths are not relative to the node's root.
enum InputFile {
  /// The path that stands for standard input.
  static let standardInput: String = "-"

  /// Opens a file for reading and returns its descriptor, which the caller must close.
  static func open(_ path: String, calls: any InstallerCalls) throws(InstallerError) -> Int32 {
    let file = calls.openNamed(path, isFolder: false)
    guard file >= 0 else {
      throw InstallerError(.unreadable, "cannot open \(path): \(NodeErrno(-file).text)")
    }
    return file
  }

  /// Reads a file or standard input until it ends or at least `limit` bytes have been read.
  static func read(_ path: String, limit: Int, calls: any InstallerCalls) throws(InstallerError) -> [UInt8] {
    let isStandardInput = path == standardInput
    let file = isStandardInput ? 0 : try open(path, calls: calls)
    defer { if !isStandardInput { _ = calls.close(file) } }
    var bytes: [UInt8] = []
    var buffer = [UInt8](repeating: 0, count: 1 << 16)
    while bytes.count < limit {
      let count = unsafe buffer.withUnsafeMutableBytes { memory in
        unsafe isStandardInput ? calls.readInput(memory) : calls.read(file, memory, at: bytes.count)
      }
      guard count >= 0 else {
        throw InstallerError(.unreadable, "cannot read the bundle: \(NodeErrno(Int32(-count)).text)")
      }
      if count == 0 { break }
      bytes += buffer.prefix(count)
    }
    return bytes
  }
}
