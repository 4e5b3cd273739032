internal import Diagnostics
internal import Digests
internal import Host
internal import SystemdUnits

/// A copy of one state of the repository in a temporary directory. No link in it leads to the content of a file outside.
struct Snapshot {
  /// Why a file is not in the copy.
  enum Obstacle: String {
    case submodule = "it is a submodule"
    case link = "it is a link that leads out of the repository"
    case name = "its name is not UTF-8, is too long, or has a meaning to git"
    case size = "it is larger than 256 MiB"
    case closed = "review does not read secrets or results"
  }

  /// What a path stands for, to tell whether it has changed.
  struct Mark: Hashable {
    let kind: TreeListing.Kind
    /// A digest of the content, or git's name for it; `nil` where it is not known.
    let content: String?
  }

  private static let largestFile = 256 << 20
  private static let mostBytes = 2 << 30
  private static let batchBytes = 32 << 20

  /// Absolute, without links.
  let top: String
  /// Of all files, also those that are not copied.
  private(set) var marks: [[UInt8]: Mark] = [:]
  private(set) var obstacles: [String: Obstacle] = [:]
  /// The regular files that it has.
  private(set) var files: [String] = []
  private var links: [(entry: TreeListing.Entry, target: String)] = []
  private var directories: Set<[UInt8]> = []
  private var bytes = 0

  /// - Parameter closed: Directories that are not read.
  init(
    _ listing: TreeListing, of repository: Repository, at top: String, closed: [String]
  ) throws(CommandFailure) {
    self.top = top
    // The search for settings ends here.
    try makeDirectory(".git")
    let names = Set(listing.entries.flatMap { Self.ownersOfReferences(in: $0.path) })
    var stored: [(entry: TreeListing.Entry, id: String)] = []
    for entry in listing.entries {
      if let obstacle = Self.obstacle(to: entry, closed: closed, repositories: names) {
        leaveOut(entry, obstacle)
      } else if let id = entry.id {
        stored.append((entry, id))
      } else {
        try copy(entry, from: repository.top)
      }
    }
    try copy(stored, from: repository)
    try makeLinks()
  }

  static func tooLarge(_ what: String) -> CommandFailure {
    CommandFailure(
      status: .environment, message: "the repository has \(what), which is too much to review",
      help: "use `imagegen lint` and `imagegen diff` for its units and fleets")
  }

  /// The paths of all links, including those that are not copied.
  var linkPaths: [String] {
    marks.filter { $0.value.kind == .link }.map { String(decoding: $0.key, as: UTF8.self) }
  }

  /// Where the copy has a path of the repository.
  func place(of path: String) -> String { top.child(path) }

  /// The repository's path for one that leads into the copy.
  func path(of place: String) -> String {
    let parts = WorkingFolder().absolute(place).parts
    return parts.starts(with: top.parts) ? parts.dropFirst(top.parts.count).joined(separator: "/") : place
  }

  /// A message with the repository's paths in place of the copy's.
  func plain(_ message: String) -> String {
    [top, WorkingFolder().shown(top)].reduce(message) {
      $0.replacing($1 + "/", with: "").replacing($1, with: ".")
    }
  }

  /// A file that is small enough to be a unit or a profile.
  func text(of path: String, limit: Int = 1 << 20) -> [UInt8]? {
    HostWorkspace(top).enter { try? HostFile.read(place(of: path), limit: limit) }
  }

  // MARK: What is copied

  private static func obstacle(
    to entry: TreeListing.Entry, closed: [String], repositories: Set<String>
  ) -> Obstacle? {
    if closed.contains(where: entry.path.isWithin) { return .closed }
    if entry.kind == .submodule { return .submodule }
    let parts = entry.path.parts
    let isPlain =
      TreeListing.isUnicode(entry.path) && entry.path.utf8.count <= 2048 && (1...64).contains(parts.count)
      && parts.joined(separator: "/").utf8.count == entry.path.utf8.count
      && parts.allSatisfy { $0.utf8.count <= 255 && ![".", "..", ".git"].contains($0.lowercased()) }
    // With it, git would take the directory for a bare repository, and obey its configuration.
    let isHead = parts.last == "HEAD" && repositories.contains(entry.path.directory)
    return isPlain && !isHead ? nil : .name
  }

  private static func ownersOfReferences(in path: String) -> [String] {
    let parts = path.parts
    return parts.indices.filter { ["refs", "commondir"].contains(parts[$0]) }.map {
      parts[..<$0].joined(separator: "/")
    }
  }

  private mutating func leaveOut(_ entry: TreeListing.Entry, _ obstacle: Obstacle) {
    obstacles[entry.path] = obstacle
    marks[Array(entry.path.utf8)] = Mark(kind: entry.kind, content: entry.id)
  }

  private mutating func admits(_ entry: TreeListing.Entry, size: Int) throws(CommandFailure) -> Bool {
    guard size <= Self.largestFile else {
      leaveOut(entry, .size)
      return false
    }
    bytes += size
    guard bytes <= Self.mostBytes else { throw Self.tooLarge("more than 2 GiB of files") }
    return true
  }

  // MARK: Copying

  private mutating func copy(_ entry: TreeListing.Entry, from tree: String) throws(CommandFailure) {
    let source = tree + "/" + entry.path
    let size = try onHost { () throws(HostError) in try HostFile.status(source)?.size ?? 0 }
    guard try admits(entry, size: size) else { return }
    let content = try onHost { () throws(HostError) -> [UInt8] in
      if entry.kind == .link { return Array(try HostFile.target(of: source).utf8) }
      return try HostFolder(tree).openBelow(entry.path).readAll(limit: Self.largestFile)
    }
    try write(entry, content)
  }

  private mutating func copy(
    _ stored: [(entry: TreeListing.Entry, id: String)], from repository: Repository
  ) throws(CommandFailure) {
    var batches: [[(entry: TreeListing.Entry, id: String, size: Int)]] = []
    var room = -1
    for (file, size) in zip(stored, try repository.sizes(ofBlobs: stored.map(\.id))) {
      guard try admits(file.entry, size: size) else { continue }
      if size > room {
        batches.append([])
        room = Self.batchBytes
      }
      room -= size
      batches[batches.count - 1].append((file.entry, file.id, size))
    }
    for batch in batches {
      for (file, content) in zip(batch, try repository.contents(ofBlobs: batch.map { ($0.id, $0.size) })) {
        try write(file.entry, Array(content))
      }
    }
  }

  private mutating func write(_ entry: TreeListing.Entry, _ content: [UInt8]) throws(CommandFailure) {
    marks[Array(entry.path.utf8)] = Mark(kind: entry.kind, content: SHA256.digest(of: content).description)
    try makeDirectory(entry.path.directory)
    guard case .file(let isExecutable) = entry.kind else {
      if let target = String(validating: content, as: UTF8.self), (1..<4096).contains(content.count),
        !content.contains(0)
      {
        links.append((entry, target))
      } else {
        obstacles[entry.path] = .link
      }
      return
    }
    let directory = place(of: entry.path.directory)
    try onHost { () throws(HostError) in
      try HostFolder(directory).put(entry.path.fileName, content, mode: isExecutable ? 0o755 : 0o644)
    }
    files.append(entry.path)
  }

  private mutating func makeDirectory(_ path: String) throws(CommandFailure) {
    guard directories.insert(Array(path.utf8)).inserted else { return }
    let directory = place(of: path)
    try onHost { () throws(HostError) in try HostFile.makeDirectories(directory, mode: 0o755) }
  }

  /// Last, when all directories exist, so that nothing is written through a link.
  private mutating func makeLinks() throws(CommandFailure) {
    do throws(HostError) {
      for link in links { try HostFile.link(place(of: link.entry.path), to: link.target) }
      let strays = links.filter {
        !HostFile.real(place(of: $0.entry.path)).isWithin(top) && !Self.countsByName($0.entry.path, $0.target)
      }
      for link in strays {
        try HostFile.removeTree(place(of: link.entry.path))
        obstacles[link.entry.path] = .link
      }
    } catch {
      throw .environment(error)
    }
  }

  /// Masks, and what `systemctl enable` makes: systemd does not look at their targets' content either.
  private static func countsByName(_ path: String, _ target: String) -> Bool {
    if target == "/dev/null" { return true }
    guard UnitName(path.fileName) != nil, UnitName(target.fileName) != nil else { return false }
    let isAlias =
      target.fileName != path.fileName
      && ["/systemd/system", "/systemd/user"].contains(where: target.directory.hasSuffix)
    return isAlias || [".wants", ".requires", ".upholds"].contains(where: path.directory.hasSuffix)
  }
}
