/// Works on many paths with the directory of the last one still open: from the root, every directory on the way to a path
/// would be opened again, which takes longer than the work itself. Sorted paths open each directory once.
public final class FolderWalk {
  private let tree: NodeTree
  private var parent: String?
  private var folder: Int32 = -1

  /// Starts with nothing open.
  public init(_ tree: NodeTree) { self.tree = tree }

  deinit { close() }

  /// Gives `body` the directory of a path as a tree of its own, and the last part of the path.
  public func inFolder<Value>(
    of path: String, _ body: (_ tree: NodeTree, _ name: String) throws(InstallerError) -> Value
  ) throws(InstallerError) -> Value {
    // `deinit` closes the directory, and an optimised build may release this object after its last use, which would be
    // before `body`.
    defer { withExtendedLifetime(self) {} }
    let place = try place(of: path)
    return try body(place.tree, place.name)
  }

  private func place(of path: String) throws(InstallerError) -> (tree: NodeTree, name: String) {
    let slash = path.utf8.lastIndex(of: UInt8(ascii: "/"))
    let parent = slash.map { String(path[..<$0]) } ?? "."
    if self.parent != parent {
      close()
      let folder = tree.calls.openFolder(tree.root, parent)
      if folder < 0 {
        // A link where a folder should be says the same as a plain file there.
        let reason = NodeErrno(-folder)
        throw InstallerError(
          failedTo: "open", path: tree.above + parent, errno: reason == .notDirectory ? .link : reason)
      }
      self.folder = folder
      self.parent = parent
    }
    let above = slash == nil ? tree.above : tree.above + parent + "/"
    let name = slash.map { String(path[path.utf8.index(after: $0)...]) } ?? path
    return (NodeTree(calls: tree.calls, root: folder, above: above), name)
  }

  private func close() {
    if folder >= 0 { _ = tree.calls.close(folder) }
    folder = -1
    parent = nil
  }
}
