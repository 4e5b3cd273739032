internal import BundleReading
internal import Bundles
internal import Digests
internal import InstallerCalls

/// The node's file system as it will be once a bundle is active. Nothing has to be unpacked to ask it.
final class PlannedFileSystem {
  enum Entry {
    case directory
    case link(target: String)
    case hostFile(size: Int)
    case bundleFile(BundleManifest.File)
    case treeFile(TreeList.Content)
  }

  /// The result of following a path.
  struct Location {
    /// The path without links, relative to the root. If there is no entry, it ends at the first missing name.
    var path: String = ""
    var entry: Entry? = .directory
    /// The host's own files and directories along the way, including the last one.
    var hostEntries: [(path: String, status: NodeStatus)] = []
  }

  /// The kernel's `NAME_MAX`.
  private static let nameLengthLimit: Int = 255
  /// The number of links that the kernel follows in one path.
  private static let linkLimit: Int = 40

  private let tree: NodeTree
  private let bundle: OpenBundle
  private let active: InstalledRelease?
  /// The directory that will hold the release's files. Their installed paths are links into it.
  private let releaseDirectory: String
  private let trees: [BundleManifest.File]
  private var plannedEntries: [String: Entry] = [:]
  private var missingPaths: Set<String> = []
  /// The paths of the active release's `WrittenFiles`, or `nil` until they are needed.
  private var writtenPaths: Set<String>?

  init(_ tree: NodeTree, bundle: OpenBundle, active: InstalledRelease?, treeLinks: [String]) {
    self.tree = tree
    self.bundle = bundle
    self.active = active
    releaseDirectory = NodePaths.release(bundle.digest.description) + "/files"
    trees = bundle.manifest.trees
    add(.link(target: "/" + releaseDirectory), at: BundleManifest.activeFiles)
    for file in bundle.manifest.files {
      add(file.tree == nil ? .bundleFile(file) : .directory, at: releaseDirectory + "/" + file.path)
    }
    for path in bundle.manifest.linkedPaths(beside: treeLinks) {
      add(.link(target: "/\(releaseDirectory)/\(path)"), at: path)
    }
  }

  /// Returns the installed path of a file in the release's directory, such as `opt/app/run`, or `nil` for any other.
  func profilePath(of path: String) -> String? {
    path.removingPrefix(releaseDirectory + "/")
  }

  /// Follows a path from the root, as the kernel will.
  func locate(_ path: String) throws(InstallerError) -> Location {
    var location = Location()
    var remaining = Array(path.components(separatedBy: "/").reversed())
    var linkCount = 0
    while let name = remaining.popLast() {
      if name.isEmpty || name == "." { continue }
      guard case .directory = location.entry, name.utf8.count <= Self.nameLengthLimit,
        linkCount <= Self.linkLimit
      else {
        location.entry = nil
        break
      }
      if name == ".." {
        location.path = NodePaths.ancestors(of: location.path).last ?? ""
        continue
      }
      let next = location.path.isEmpty ? name : location.path + "/" + name
      let entry = try lookUpEntry(at: next, recordingIn: &location)
      if case .link(let target) = entry {
        linkCount += 1
        if target.hasPrefix("/") { location.path = "" }
        remaining += target.components(separatedBy: "/").reversed()
      } else {
        location.path = next
        location.entry = entry
      }
    }
    return location
  }

  /// Returns whether the bundle has a file of this name in any directory.
  func shipsFile(named name: String) throws(InstallerError) -> Bool {
    var isFound = bundle.manifest.files.contains { NodePaths.lastComponent(of: $0.path) == name }
    for root in trees where !isFound {
      try bundle.trees.walk(root) { entry throws(InstallerError) in isFound = isFound || entry.name == name }
    }
    return isFound
  }

  /// Returns whether an absolute path leads to a file of the active release today.
  ///
  /// A path in the new release's directory stands for the same one in the active release's.
  func isProvidedByActiveRelease(_ path: String) -> Bool {
    guard let active else { return false }
    let activeDirectory = NodePaths.release(active.id) + "/files/"
    let currentPath = profilePath(of: String(path.dropFirst())).map { activeDirectory + $0 } ?? path
    // A path that cannot be followed provides nothing to a program either.
    let target = ignoringIOErrors { () throws(InstallerError) in try tree.resolved(currentPath) } ?? nil
    return target?.hasPrefix(activeDirectory) == true
  }

  /// Records an entry that the release will create, together with its parent directories.
  private func add(_ entry: Entry, at path: String) {
    if plannedEntries[NodePaths.parent(of: path)] == nil {
      for parent in NodePaths.ancestors(of: path) { plannedEntries[parent] = .directory }
    }
    plannedEntries[path] = entry
  }

  /// Returns the entry that the release or the host will have at a path, without following a link.
  ///
  /// An existing file or directory of the host is also appended to the location's `hostEntries`.
  private func lookUpEntry(at path: String, recordingIn location: inout Location) throws(InstallerError)
    -> Entry?
  {
    let planned = plannedEntries[path]
    if let profilePath = profilePath(of: path) {
      guard planned == nil, !missingPaths.contains(path) else { return planned }
      plannedEntries[path] = try treeEntry(at: profilePath)
      if plannedEntries[path] == nil { plannedEntries[path] = try findWrittenEntry(at: profilePath) }
      if plannedEntries[path] == nil { missingPaths.insert(path) }
      return plannedEntries[path]
    }
    if case .link = planned { return planned }
    guard let status = try tree.find(path) else {
      return planned == nil ? try findWrittenEntry(at: path) : planned
    }
    if status.kind != .link { location.hostEntries.append((path, status)) }
    if planned != nil || status.kind == .directory { return .directory }
    guard status.kind == .link else { return .hostFile(size: status.size) }
    return try tree.link(path).map { .link(target: $0) }
  }

  /// Returns a link to what was added to a shipped directory at this installed path, or `nil` if nothing was.
  ///
  /// Such a file is stored in the active release, but stays available after the switch.
  private func findWrittenEntry(at path: String) throws(InstallerError) -> Entry? {
    guard let active, active.manifest.trees.contains(where: { $0.encloses(path) }) else { return nil }
    let storedPath = NodePaths.stored(path, in: active.id)
    guard try tree.find(storedPath) != nil else { return nil }
    if writtenPaths == nil { writtenPaths = Set(try WrittenFiles(in: tree, of: active).paths) }
    guard let writtenPaths, writtenPaths.contains(path) || writtenPaths.containsAncestor(of: path) else {
      return nil
    }
    return .link(target: "/" + storedPath)
  }

  /// Returns the entry at a path inside one of the bundle's directory trees, or `nil` if there is none.
  private func treeEntry(at path: String) throws(InstallerError) -> Entry? {
    guard let root = trees.first(where: { $0.encloses(path) }),
      let relativePath = path.removingPrefix(root.path + "/"),
      let entry = try bundle.trees.entry(atOrBelow: relativePath, in: root)
    else { return nil }
    guard entry.path == relativePath else { return .directory }
    switch entry.kind {
    case .file(let content): return .treeFile(content)
    case .link(let target): return .link(target: target)
    }
  }
}
