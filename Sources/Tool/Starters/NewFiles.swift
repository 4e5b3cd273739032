internal import Diagnostics
internal import Host

/// Files and directories that did not exist before, so that they can be taken back.
struct NewFiles {
  private var paths: [String] = []

  /// Creates what `work` asks for, or nothing.
  init(_ work: (inout NewFiles) throws(HostError) -> Void) throws(CommandFailure) {
    do throws(HostError) { try work(&self) } catch {
      remove()
      throw .environment(error)
    }
  }

  mutating func makeDirectory(_ path: String, mode: UInt16 = 0o755) throws(HostError) {
    guard try HostFile.status(path) == nil else { return }
    try makeParent(of: path, mode: mode)
    try HostFile.makeDirectories(path, mode: mode)
    paths.append(path)
  }

  /// Fails if the file exists.
  mutating func write(_ bytes: [UInt8], to path: String, mode: UInt16 = 0o644) throws(HostError) {
    try makeParent(of: path, mode: 0o755)
    let name = String(path.split(separator: "/").last ?? "")
    let file = try HostFolder(WorkingFolder.parent(of: path)).create(name, mode: mode)
    paths.append(path)
    try file.write(bytes)
  }

  func remove() {
    for path in paths.reversed() { try? HostFile.removeTree(path) }
  }

  private mutating func makeParent(of path: String, mode: UInt16) throws(HostError) {
    if path.contains("/") { try makeDirectory(WorkingFolder.parent(of: path), mode: mode) }
  }
}
