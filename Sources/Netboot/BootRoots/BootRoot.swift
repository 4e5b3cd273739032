public import Digests
internal import Encodings
public import Host

/// A boot server's root: a store of files by digest, generations that name them, and `current`, the link that says
/// which generation serves.
///
/// Nothing that a machine may be reading is ever changed: files of the store and generations are made under other
/// names, sent to the disk and renamed; one rename of `current` shows them. Whoever is killed on the way leaves names
/// that start with a dot, which the next run removes.
public struct BootRoot: ~Copyable {
  /// Where it is, without a slash at its end.
  public let path: String
  private let folder: HostFolder

  static let generations = "generations"
  static let current = "current"

  /// Lends a root, made where there is none, while no other run writes to it.
  ///
  /// - Parameter patience: How long to wait for another run to end, in seconds.
  public nonisolated(nonsending) static func with<Value>(
    _ path: String, patience: Int = 10,
    _ work: nonisolated(nonsending) (borrowing BootRoot) async throws(BootRootError) -> Value
  ) async throws(BootRootError) -> Value {
    try await locked(path, patience: patience) { () async throws(BootRootError) in
      try await work(BootRoot(lockedAt: path))
    }
  }

  /// Makes a root where there is none, removes what killed runs left, and does the work under the lock.
  nonisolated(nonsending) static func locked<Value>(
    _ path: String, patience: Int,
    _ work: nonisolated(nonsending) () async throws(BootRootError) -> Value
  ) async throws(BootRootError) -> Value {
    let foreign = try BootRootError.host { () throws(HostError) in
      try OwnWork.objection(toPublishingIn: path)
    }
    if let foreign { throw .foreign(foreign) }
    let state = try BootRootError.host { () throws(HostError) in
      for part in ["", "/store", "/store/sha256", "/generations", "/state"] {
        try HostFile.makeDirectories(path + part, mode: 0o755)
      }
      return try HostFolder(path + "/state")
    }
    let refused = { (refusal: HostLock.Refusal) -> BootRootError in
      switch refusal {
      case .busy(let process): .busy(root: path, process: process)
      case .host(let error): .host(error)
      }
    }
    return try await HostLock.hold("lock", in: state, seconds: patience, refused: refused) {
      () async throws(BootRootError) in
      // The lock is held, so nobody is at work in what is left there.
      try BootRootError.host { () throws(HostError) in
        let all = try HostFolder(path + "/" + generations)
        for entry in try all.list() where entry.name.hasPrefix(".") && Int(entry.name.dropFirst()) != nil {
          try all.removeTree(entry.name)
        }
      }
      return try await work()
    }
  }

  /// The caller holds the lock.
  init(lockedAt path: String) throws(BootRootError) {
    folder = try BootRootError.host { () throws(HostError) in try HostFolder(path) }
    self.path = path
  }

  // MARK: Reading

  /// Numbers of the generations that are there, in order.
  public func numbers() throws(BootRootError) -> [Int] {
    try BootRootError.host { () throws(HostError) in
      try HostFile.list(path + "/" + Self.generations).compactMap {
        $0.kind == .directory ? Int($0.name) : nil
      }
    }.sorted()
  }

  /// The generation that serves; `nil` before the first.
  public func serving() throws(BootRootError) -> Int? {
    try BootRootError.host { () throws(HostError) in
      guard try folder.status(Self.current)?.kind == .link else { return nil }
      return Int(try folder.target(of: Self.current).split(separator: "/").last ?? "")
    }
  }

  /// A file of a generation; `nil` when it has none of that name.
  public static func read(_ name: String, of number: Int, in path: String) throws(HostError) -> [UInt8]? {
    do throws(HostError) {
      return try HostFile.read("\(path)/\(Self.generations)/\(Self.folder(number))/\(name)", limit: 256 << 20)
    } catch {
      if error.isAbsence { return nil }
      throw error
    }
  }

  /// Whether the store has a file of this size by that path.
  public func has(_ stored: String, size: Int) throws(BootRootError) -> Bool {
    try BootRootError.host { () throws(HostError) in
      let status = try HostFile.status(path + "/" + stored)
      return status?.kind == .file && status?.size == size
    }
  }

  // MARK: Writing

  /// Puts bytes into the store by the path that their digest gives: `store/sha256/AB/DIGEST/NAME`. What is there already
  /// is looked at, and replaced where it is not what its path says.
  ///
  /// All of it is written under other names, sent to the disk at once and renamed: a reader finds all of a file or
  /// nothing, after a loss of power as well.
  public func store(_ files: [(stored: String, content: DigestedBytes)]) throws(BootRootError) {
    var fresh: [String] = []
    for (stored, content) in files {
      let bytes = content.bytes
      let parts = stored.split(separator: "/").map(String.init)
      guard parts.count == 5, parts[0] == "store", parts[3] == content.digest.description else {
        throw .wrongPath(stored)
      }
      try BootRootError.host { () throws(HostError) in
        let target = path + "/" + stored
        if try HostFile.status(target)?.size == bytes.count,
          try HostFile.read(target, limit: max(bytes.count, 1)) == bytes
        {
          return
        }
        try HostFile.makeDirectories(target.parent, mode: 0o755)
        let place = try HostFolder(target.parent)
        do throws(HostError) {
          try place.put("." + parts[4], bytes, mode: 0o644)
        } catch  where error.isTaken {
          // By who was killed.
          try place.removeTree("." + parts[4])
          try place.put("." + parts[4], bytes, mode: 0o644)
        }
        fresh.append(target)
      }
    }
    guard !fresh.isEmpty else { return }
    try BootRootError.host { () throws(HostError) in
      try folder.syncFileSystem()
      for target in fresh { try HostFile.rename("\(target.parent)/.\(target.last)", to: target) }
    }
  }

  /// Writes a generation and lets it serve.
  ///
  /// - Parameters:
  ///   - number: The generation's number, that none has.
  ///   - files: In order of path; the manifest among them.
  ///   - links: Paths below the generation that get what is in the store by another name.
  ///   - folders: Paths below the generation of symbolic links, with their targets.
  public nonisolated(nonsending) func publish(
    _ number: Int, files: [BootFile], links: [(path: String, stored: String)],
    folders: [(path: String, target: String)] = []
  ) async throws(BootRootError) {
    let former = try serving()
    let name = Self.folder(number)
    do throws(HostError) {
      let all = try folder.open(Self.generations)
      let stage = ".\(name)"
      try all.removeTree(stage)
      try HostFile.makeDirectories("\(path)/\(Self.generations)/\(stage)", mode: 0o755)
      let staged = "\(path)/\(Self.generations)/\(stage)"
      let old = former.map { "\(path)/\(Self.generations)/\(Self.folder($0))" }
      try await Self.write(files, to: staged, former: old)
      for (path, stored) in links {
        try HostFile.makeDirectories("\(staged)/\(path.parent)", mode: 0o755)
        try HostFolder("\(self.path)/\(stored.parent)").link(
          stored.last, in: HostFolder("\(staged)/\(path.parent)"), as: path.last)
      }
      for (path, target) in folders {
        try HostFolder("\(staged)/\(path.parent)").symlink(path.last, to: target)
      }
      try folder.syncFileSystem()
      try all.renameNew(stage, to: name)
      try all.sync()
    } catch {
      throw .host(error)
    }
    try serve(number)
  }

  /// Lets a generation that is there serve: one rename.
  public func serve(_ number: Int) throws(BootRootError) {
    do throws(HostError) {
      let link = ".\(Self.current)"
      try folder.removeTree(link)
      try folder.symlink(link, to: "\(Self.generations)/\(Self.folder(number))")
      try folder.rename(link, to: Self.current)
      try folder.sync()
    } catch {
      throw .host(error)
    }
  }

  /// Adds a line to `state/publish.jsonl`, of which the last 10,000 are kept.
  public func log(_ line: JSONLine) throws(BootRootError) {
    do throws(HostError) {
      let path = self.path + "/" + Self.logName
      let former = try HostFile.status(path) == nil ? [] : try HostFile.read(path, limit: 64 << 20)
      let lines = former.split(separator: UInt8(ascii: "\n")).suffix(9_999)
      try HostFile.write(
        Array((lines.map(Array.init) + [line.bytes]).joined(separator: [UInt8(ascii: "\n")])) + [
          UInt8(ascii: "\n")
        ],
        to: path, mode: 0o644)
    } catch {
      throw .host(error)
    }
  }

  /// Returns why the generation after this one was published, or `nil` if the log does not go back so far.
  public func loggedReason(forGenerationAfter number: Int) throws(BootRootError) -> String? {
    let logPath = path + "/" + Self.logName
    let log = try BootRootError.host { () throws(HostError) -> [UInt8] in
      try HostFile.status(logPath) == nil ? [] : HostFile.read(logPath, limit: 64 << 20)
    }
    let entries = log.split(separator: UInt8(ascii: "\n")).compactMap { try? JSONReader.parse(Array($0)) }
    return entries.last { $0["former"]?.text == "\(number)" }?["why"]?.text
  }

  private static let logName: String = "state/publish.jsonl"

  /// Writes files below a stage. What a former generation has alike gets a second name.
  private nonisolated(nonsending) static func write(
    _ files: [BootFile], to stage: String, former: String?
  ) async throws(HostError) {
    // In order of path a folder's files stand together: a fleet of thousands opens a folder once.
    var folders: [(below: String, files: ArraySlice<BootFile>)] = []
    var rest = files[...]
    while let parent = rest.first?.path.parent {
      let own = rest.prefix { $0.path.parent == parent }
      rest = rest.dropFirst(own.count)
      folders.append((parent.isEmpty ? "" : "/" + parent, own))
    }
    let makeFolder = { @Sendable (below: String, files: ArraySlice<BootFile>) throws(HostError) in
      try write(files, to: stage + below, former: former.map { $0 + below })
    }
    // Names are most of the work, and several folders take them at once. Few are there before another thread has begun.
    guard files.count > 200 else {
      for (below, files) in folders { try makeFolder(below, files) }
      return
    }
    let failures: [HostError] = await withTaskGroup(of: HostError?.self) { group in
      for (below, files) in folders {
        group.addTask {
          do throws(HostError) { try makeFolder(below, files) } catch { return error }
          return nil
        }
      }
      return await group.reduce(into: []) { if let failure = $1 { $0.append(failure) } }
    }
    if let first = failures.min(by: { $0.path < $1.path }) { throw first }
  }

  private static func write(
    _ files: ArraySlice<BootFile>, to place: String, former: String?
  ) throws(HostError) {
    try HostFile.makeDirectories(place, mode: 0o755)
    let target = try HostFolder(place)
    if let former, try HostFile.status(former)?.kind == .directory {
      try write(files, to: target, former: HostFolder(former))
    } else {
      for file in files { try target.put(file.path.last, file.bytes(), mode: 0o644) }
    }
  }

  private static func write(
    _ files: ArraySlice<BootFile>, to target: borrowing HostFolder, former: borrowing HostFolder
  ) throws(HostError) {
    for file in files {
      let name = file.path.last
      var bytes: [UInt8]?
      if !file.isKept {
        let own = file.bytes()
        bytes = own
        guard let status = try former.status(name), status.kind == .file, status.size == own.count,
          try former.read(name, limit: max(own.count, 1)) == own
        else {
          try target.put(name, own, mode: 0o644)
          continue
        }
      }
      do throws(HostError) {
        try former.link(name, in: target, as: name)
      } catch {
        // It is gone, or has as many names as its file system allows.
        try target.put(name, bytes ?? file.bytes(), mode: 0o644)
      }
    }
  }

  static func folder(_ number: Int) -> String {
    String(repeating: "0", count: max(0, 8 - String(number).count)) + String(number)
  }
}

/// A line of the log of publications.
public struct JSONLine: Sendable {
  let bytes: [UInt8]

  /// Makes the line of texts by their keys, in the order given.
  public init(_ members: KeyValuePairs<String, String>) {
    bytes = JSONValue.object(members.map { JSONValue.Member($0, .string($1)) }).compact.filter { $0 != 10 }
  }
}

extension String {
  /// What stands before the last slash; nothing where there is none.
  var parent: String { utf8.lastIndex(of: UInt8(ascii: "/")).map { String(self[..<$0]) } ?? "" }

  /// What stands behind the last slash.
  var last: String {
    utf8.lastIndex(of: UInt8(ascii: "/")).map { String(self[utf8.index(after: $0)...]) } ?? self
  }
}
