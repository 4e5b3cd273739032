internal import CompanionLint
internal import Diagnostics
internal import Host
internal import Profiles
internal import SystemdUnits

/// Reads the files beside units: Quadlets, and those of networkd, tmpfiles.d and sysusers.d.
struct CompanionReader {
  private(set) var files: [CompanionFile] = []
  var registry: SourceRegistry
  /// The files that links lead to, as this machine opens them.
  private(set) var linkedFiles: [SourceID: String] = [:]
  /// Files that only have such a name, or cannot be read.
  private(set) var leftOut: [LeftOut] = []
  /// The entries of the directory that were taken, and so are not for the reader of units.
  private(set) var taken: Set<String> = []
  /// Only Quadlets become units, so only `lint` needs the others.
  private let wantsAll: Bool
  /// Files that are units whatever their names, by their place.
  private let units: Set<String>
  private let root: String?
  private var paths: RootPaths

  private struct Directory {
    /// As the user names it.
    let shown: String
    /// Inside the root, all links followed.
    let place: String
    /// What tells the kind of its files: in a root, the path by which their program finds it.
    let path: String

    func below(_ name: String) -> Directory {
      Directory(shown: shown(name), place: place + "/" + name, path: path + "/" + name)
    }

    func shown(_ name: String) -> String { shown == "." ? name : shown + (shown == "/" ? "" : "/") + name }
  }

  /// As for units.
  private static let maximumBytes: Int = 1 << 20
  /// Podman's generator reads subdirectories.
  private static let deepest: Int = 32
  private static let quadletsOfUsers: String = "/etc/containers/systemd/users"

  init(_ registry: SourceRegistry, wantsAll: Bool, units: Set<String> = [], root: String? = nil) {
    (self.registry, self.wantsAll, self.units) = (registry, wantsAll, units)
    self.root = root.map(WorkingFolder.trimmed)
    paths = RootPaths(root: root ?? "/")
  }

  /// Whether a file's path, which is absolute, allows it to be one of these.
  static func mayBe(_ path: String) -> Bool {
    let start: String.Index? = path.utf8.lastIndex(of: UInt8(ascii: "/")).map { path.utf8.index(after: $0) }
    let name: String = String(path[(start ?? path.startIndex)...])
    return UnitName(name) == nil && name != "meson.build"
      && CompanionFile.mayBe(UnitSourceNames.withoutTemplateSuffixes(path))
      && UnitSourceNames.variant(name) == nil
  }

  /// What a file outside of a root is; `nil` if it is none of these, or cannot be read.
  static func kind(ofFile place: String) -> CompanionKind? {
    guard mayBe(place), let bytes = try? HostFile.read(place, limit: maximumBytes) else { return nil }
    return file(at: place, bytes) { SourceID(index: 0) }?.kind
  }

  private static func file(at place: String, _ bytes: [UInt8], source: () -> SourceID) -> CompanionFile? {
    let installed: String = UnitSourceNames.withoutTemplateSuffixes(place)
    return CompanionFile(
      path: installed, bytes: bytes,
      form: installed == UnitSourceNames.withoutConditions(place) ? .source : .built, source: source)
  }

  /// Reads a directory that is in no root.
  mutating func read(_ shown: String, place: String) {
    // Drop-ins are read with the directory above.
    guard !CompanionFile.hasDropIns(place) else { return }
    read(Directory(shown: shown, place: place, path: place), isTop: true)
    let plain: Set<String> = Set(files.filter { !$0.isBuilt }.map(\.name))
    for file in files where file.isBuilt && plain.contains(file.name) {
      if let path = registry.path(of: file.source) { leftOut.append(LeftOut(path, .built)) }
    }
    files.removeAll { $0.isBuilt && plain.contains($0.name) }
  }

  /// Reads what the programs of the root read. Of two files of one name, that is the administrator's.
  mutating func readRoot(isOfUsers: Bool) {
    readAll(isOfUsers ? Self.userPath : Self.systemPath)
    var seen: Set<Identity> = []
    files = files.filter { seen.insert(Identity(kind: $0.kind, name: $0.name)).inserted }
    guard !isOfUsers, wantsAll else { return }
    for directory in Self.userPath.compactMap({ self.directory($0) })
    where (try? HostFile.list(paths.host(directory.place)))?.isEmpty == false {
      leftOut.append(LeftOut(directory.shown, .otherManager))
    }
  }

  private struct Identity: Hashable {
    let kind: CompanionKind
    let name: String
  }

  private static let systemPath: [String] =
    ["/run", "/etc", "/usr/share"].map { $0 + "/containers/systemd" }
    + ["systemd/network", "tmpfiles.d", "sysusers.d"].flatMap { name in
      ["/etc/", "/run/", "/usr/local/lib/", "/usr/lib/", "/lib/"].map { $0 + name }
    }
  private static let userPath: [String] = [
    quadletsOfUsers, "/usr/local/share/user-tmpfiles.d", "/usr/share/user-tmpfiles.d",
  ]

  private mutating func readAll(_ searchPath: [String]) {
    var known: Set<String> = []
    // A merged /usr has one directory by two names.
    for directory in searchPath.compactMap({ self.directory($0) })
    where known.insert(directory.place).inserted {
      read(directory, levels: directory.path.contains("/containers/") ? Self.deepest : 0)
    }
  }

  private mutating func directory(_ path: String) -> Directory? {
    guard let root, case .success(let place) = paths.place(of: path), place.kind == .directory else {
      return nil
    }
    return Directory(shown: (root == "/" ? "" : root) + path, place: place.path, path: path)
  }

  /// - Parameter levels: How many levels of subdirectories count, besides those with drop-ins.
  private mutating func read(_ directory: Directory, isTop: Bool = false, levels: Int = 0) {
    guard let listed = try? HostFile.list(paths.host(directory.place)) else {
      return leftOut.append(LeftOut(directory.shown, .unreadable))
    }
    for entry in listed {
      let count: Int = files.count
      switch entry.kind {
      case .file, .link: take(entry, in: directory)
      case .directory where CompanionFile.hasDropIns(directory.path): break
      case .directory where CompanionFile.hasDropIns(entry.name): read(directory.below(entry.name))
      case .directory where levels > 0 && directory.below(entry.name).path != Self.quadletsOfUsers:
        read(directory.below(entry.name), levels: levels - 1)
      case .directory, .other: break
      }
      if isTop, files.count > count { taken.insert(entry.name) }
    }
  }

  private mutating func take(_ entry: DirectoryEntry, in directory: Directory) {
    let (path, shown) = (directory.path + "/" + entry.name, directory.shown(entry.name))
    guard Self.mayBe(path), !units.contains(path) else { return }
    guard let (bytes, target) = text(of: entry, in: directory) else {
      return leftOut.append(LeftOut(shown, .unreadable))
    }
    let file: CompanionFile? =
      root == nil
      ? Self.file(at: path, bytes) { registry.register(shown) }
      : CompanionFile(path: path, bytes: bytes, form: .installed) { registry.register(shown) }
    guard let file else { return leftOut.append(LeftOut(shown, .foreign)) }
    guard wantsAll || file.isQuadlet else { return }
    files.append(file)
    linkedFiles[file.source] = target
  }

  /// A file's bytes, and where it is if the entry is a link.
  private mutating func text(of entry: DirectoryEntry, in directory: Directory) -> ([UInt8], String?)? {
    let path: String = directory.place + "/" + entry.name
    guard entry.kind == .link else {
      return (try? HostFile.read(paths.host(path), limit: Self.maximumBytes)).map { ($0, nil) }
    }
    guard let target = try? HostFile.target(of: paths.host(path)) else { return nil }
    if paths.target(of: target, in: directory.place) == ("/dev", "null") { return ([], nil) }
    guard case .success(let place) = paths.place(of: path), place.kind == .file else { return nil }
    let file: String = paths.host(place.path)
    return (try? HostFile.read(file, limit: Self.maximumBytes)).map { ($0, file) }
  }
}

extension CompanionReader {
  /// The Quadlets of the repository that a directory is in. Podman's generator reads subdirectories, so a Quadlet may name
  /// one that is not beside it.
  ///
  /// - Parameter read: The places of directories that are read already.
  static func quadlets(around directory: String, except read: Set<String>, _ registry: inout SourceRegistry)
    -> [CompanionFile]
  {
    guard let top = WorkingFolder.nearest(from: directory, containing: [".git", LintConfiguration.fileName]),
      let search = try? UnitSearch(top, installedAs: [], wantsCompanions: false)
    else { return [] }
    return ([top] + search.directories).filter { !read.contains($0) }.flatMap {
      (found: String) -> [CompanionFile] in
      var reader: CompanionReader = CompanionReader(registry, wantsAll: false)
      reader.read(WorkingFolder().shown(found), place: found)
      registry = reader.registry
      return reader.files
    }
  }
}
