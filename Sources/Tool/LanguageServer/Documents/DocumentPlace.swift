internal import Host
internal import Profiles

/// Where an open text is for the linter, and the tree of files that may be read for it.
struct DocumentPlace {
  /// Absolute, without links.
  let path: String
  let tree: HostWorkspace
  /// `nil` for units and whatever else `lint` may know.
  let profile: ProfileFile?
  /// The top of the tree as the editor calls it, perhaps through links.
  private let shownTop: String

  /// - Parameters:
  ///   - folders: Those that the editor has open.
  ///   - number: Differs for each open text.
  init(_ name: FileURI, folders: Set<String>, number: Int) {
    let file = name.path
    let top = Self.top(around: file, folders: folders)
    let (tree, real) = (HostWorkspace(top), HostFile.real(file))
    guard name.isLocal, tree.contains(file), (try? HostFile.status(real))?.kind != .directory else {
      // The editor has read it, and nothing beside it is ours to read: it is alone in a directory that does not exist.
      shownTop = "/.imagegen-unsaved/\(number)"
      self.tree = HostWorkspace(shownTop)
      path = shownTop + file
      profile = nil
      return
    }
    shownTop = top
    self.tree = tree
    path = real
    profile = ProfileFile(real)
  }

  /// How the editor would name another file of the tree.
  func uri(of path: String) -> String {
    let relative = WorkingFolder.relative(path, to: tree.top)
    return FileURI.text(of: relative.map { WorkingFolder(shownTop).absolute($0) } ?? path)
  }

  /// The outermost of the editor's folders, the repository, and the directories that the file is read with.
  private static func top(around file: String, folders: Set<String>) -> String {
    let directory = WorkingFolder.parent(of: file)
    var own = directory.hasSuffix(".d") ? WorkingFolder.parent(of: directory) : directory
    if case .profile(_, let fleet)? = ProfileFile(file) {
      // A fleet may use the one beside it.
      own = ProjectFolders.project(of: fleet) ?? WorkingFolder.parent(of: fleet)
    }
    let project =
      WorkingFolder.nearest(from: directory, containing: [".git"])
      ?? WorkingFolder.nearest(from: directory, containing: [LintConfiguration.fileName])
    let around = folders.filter { WorkingFolder.relative(file, to: $0) != nil } + [project].compactMap { $0 }
    return around.min { $0.utf8.count < $1.utf8.count } ?? own
  }
}
