internal import Host

/// Finds what paths lead to when a directory is the root of the file system. Links are followed as the booted system
/// follows them: an absolute one starts at the root, and `..` does not lead out of it.
struct RootPaths {
  /// Why nothing can be said to be at a path.
  enum Absence: Error, Hashable {
    case missing
    /// A link on the way leads to this place, where nothing is.
    case dangling(String)
    /// Links lead round in a circle.
    case circle
    /// No permission to look.
    case unknown
  }

  /// Where a path leads.
  struct Place {
    /// Absolute inside the root, without links.
    let path: String
    let kind: FileKind
  }

  private enum Step {
    case missing
    case unknown
    case link(String)
    case there(FileStatus)
  }

  private let root: String
  /// The directory of this machine whose files the root uses; `nil` where it has its own.
  private let store: String?
  /// What is at the paths that were passed through.
  private var passed: [String: Step] = [:]
  /// Where the directories that links name lead. The links of a `.wants` directory mostly name one.
  private var parents: [String: String] = [:]

  private static let maximumLinks = 40
  private static let maximumParts = 256

  /// Without a root, paths are those of this machine. A system that Nix built is no whole root: what it links to is in
  /// the store of the machine that built it.
  init(root: String = "/", store: String = "/nix") {
    let root = WorkingFolder.trimmed(root) == "/" ? "" : WorkingFolder.trimmed(root)
    self.root = root
    let hasOwn = root.isEmpty || (try? HostFile.status(root + store)) != nil
    self.store = hasOwn ? nil : store
  }

  /// The path by which this machine opens a place inside the root.
  func host(_ place: String) -> String {
    if let store, WorkingFolder.relative(place, to: store) != nil { return place }
    return root + place
  }

  /// Follows all links of an absolute path.
  mutating func place(of path: String) -> Result<Place, Absence> {
    var rest = parts(path)
    var place: [String] = []
    var kind = FileKind.directory
    var links = 0
    /// How many parts were left behind the last link.
    var left = -1
    while let part = rest.popLast() {
      if part == "." { continue }
      if part == ".." {
        _ = place.popLast()
        kind = .directory
        continue
      }
      guard kind == .directory, place.count < Self.maximumParts else { return .failure(.missing) }
      let next = "/" + (place + [part]).joined(separator: "/")
      switch step(next) {
      case .missing: return .failure(links > 0 && rest.count >= left ? .dangling(next) : .missing)
      case .unknown: return .failure(.unknown)
      case .there(let status):
        place.append(part)
        kind = status.kind
      case .link(let target):
        links += 1
        guard links <= Self.maximumLinks, rest.count < Self.maximumParts else { return .failure(.circle) }
        left = rest.count
        if target.utf8.first == UInt8(ascii: "/") { place = [] }
        rest += parts(target)
      }
    }
    return .success(Place(path: "/" + place.joined(separator: "/"), kind: kind))
  }

  /// What a link in a directory names: the directory, all links followed, and the last part, which may be a link again.
  mutating func target(of link: String, in directory: String) -> (directory: String, name: String) {
    let path = link.utf8.first == UInt8(ascii: "/") ? link : directory + "/" + link
    var bytes = Array(path.utf8)[...]
    while bytes.last == UInt8(ascii: "/") { bytes.removeLast() }
    let slash = bytes.lastIndex(of: UInt8(ascii: "/")) ?? -1
    let parent = String(decoding: bytes.prefix(slash + 1), as: UTF8.self)
    let name = String(decoding: bytes.dropFirst(slash + 1), as: UTF8.self)
    if let known = parents[parent] { return (known, name) }
    let found = (try? place(of: parent).get().path) ?? WorkingFolder(nil).absolute("/" + parent)
    parents[parent] = found
    return (found, name)
  }

  /// Whether a link leads to /dev/null, also by way of others. A tree at rest need not have that device.
  mutating func isMask(_ link: String, in directory: String) -> Bool {
    var end: (directory: String, name: String) = target(of: link, in: directory)
    for _ in 0..<Self.maximumLinks {
      if end == ("/dev", "null") { return true }
      guard case .link(let next) = step(end.directory + "/" + end.name) else { break }
      end = target(of: next, in: end.directory)
    }
    return false
  }

  /// What is known of a place that `place` returned.
  mutating func status(of place: String) -> FileStatus? {
    if case .there(let status) = step(place) { status } else { nil }
  }

  /// The parts of a path, the last one first.
  private func parts(_ path: String) -> [String] {
    path.utf8.split(separator: UInt8(ascii: "/")).reversed().map { String(Substring($0)) }
  }

  /// What is at a path whose directories are no links.
  private mutating func step(_ place: String) -> Step {
    if let known = passed[place] { return known }
    let found: Step
    do throws(HostError) {
      if let status = try HostFile.status(host(place)) {
        found = status.kind == .link ? .link(try HostFile.target(of: host(place))) : .there(status)
      } else {
        found = .missing
      }
    } catch {
      found = .unknown
    }
    passed[place] = found
    return found
  }
}
