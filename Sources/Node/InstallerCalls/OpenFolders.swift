/// The directories below one, for work on many thousands of paths in order. Each is opened from the one above it, once.
public final class OpenFolders {
  private let tree: NodeTree
  private let top: String
  private let makes: Bool
  /// The last directory that was asked for and those above it, `top` first. One that is missing has no tree.
  private var open: [(path: String, folder: NodeTree?)] = []

  /// - Parameter makes: Whether directories below `top` are created where they are missing.
  public init(_ tree: NodeTree, below top: String, makes: Bool = false) {
    (self.tree, self.top, self.makes) = (tree, top, makes)
  }

  deinit { while !open.isEmpty { closeLast() } }

  /// Works in a directory, whose path is empty for `top`. Returns `nil` if it is missing or is not a directory.
  public func inFolder<Value>(
    _ path: String, _ body: (NodeTree) throws(InstallerError) -> Value
  ) throws(InstallerError) -> Value? {
    defer { withExtendedLifetime(self) {} }
    guard let folder = try folder(path) else { return nil }
    return try body(folder)
  }

  private func folder(_ path: String) throws(InstallerError) -> NodeTree? {
    if open.isEmpty { open = [("", try Self.enter(top, in: tree))] }
    if let last = open.last, last.path == path { return last.folder }
    let bytes: [UInt8] = Array(path.utf8) + [47]
    while open.count > 1, let last = open.last, !bytes.starts(with: Array(last.path.utf8) + [47]) {
      closeLast()
    }
    var start: Int = open.count == 1 ? 0 : open[open.count - 1].path.utf8.count + 1
    while start < bytes.count - 1, let end = bytes[start...].firstIndex(of: 47) {
      let name: String = String(decoding: bytes[start..<end], as: UTF8.self)
      var inner: NodeTree?
      if let outer = open[open.count - 1].folder {
        if makes { try outer.makeMissingFolder(name, mode: 0o755) }
        inner = try Self.enter(name, in: outer)
      }
      open.append((String(decoding: bytes[..<end], as: UTF8.self), inner))
      start = end + 1
    }
    return open[open.count - 1].folder
  }

  private static func enter(_ name: String, in outer: NodeTree) throws(InstallerError) -> NodeTree? {
    let folder: Int32 = outer.calls.openFolder(outer.root, name)
    if folder >= 0 { return NodeTree(calls: outer.calls, root: folder, above: outer.above + name + "/") }
    guard [.missing, .notDirectory, .link].contains(NodeErrno(-folder)) else {
      throw outer.failure("open", name, NodeErrno(-folder))
    }
    return nil
  }

  private func closeLast() {
    if let folder = open.removeLast().folder { _ = tree.calls.close(folder.root) }
  }
}
