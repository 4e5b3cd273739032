internal import Host

/// What git says of a checkout and its submodules. Paths are absolute.
public struct WorkTree: Sendable {
  /// Its top directory.
  public let top: String
  /// What git tracks and the checkout has, with the modes that a commit would record.
  private(set) var tracked = FileTree()
  /// Tracked paths that differ from the commit, deleted ones included.
  private(set) var changed: [String] = []
  /// Files that git neither tracks nor ignores.
  private(set) var untracked: [String] = []
  /// The object of each tracked path in git's index.
  private var objects: [String: String] = [:]

  /// Reads the checkout that a directory is in.
  init(around directory: String) throws(Git.Failure) {
    let lines = try Git(directory: directory).records(["rev-parse", "--show-toplevel"], separator: 10)
    top = HostFile.real(lines.joined(separator: "\n"))
    try read(top)
  }

  /// For some tracked paths, a text that changes with the content and the mode. Only changed files are read.
  func versions(where isWanted: (String) -> Bool) throws(Git.Failure) -> [String: String] {
    let changed: Set<String> = Set(self.changed)
    var (versions, unknown): ([String: String], [String]) = ([:], [])
    for entry in tracked.entries where isWanted(entry.path) {
      switch entry.kind {
      case .obstacle(let what, _): versions[entry.path] = what
      case .link:
        // With core.symlinks=false, the checkout has a plain file.
        versions[entry.path] = "l" + ((try? HostFile.target(of: entry.path)) ?? objects[entry.path] ?? "")
      case .file(let isExecutable):
        let object: String? = changed.contains(entry.path) ? nil : objects[entry.path]
        versions[entry.path] = (isExecutable ? "x" : "f") + (object ?? "")
        if object == nil { unknown.append(entry.path) }
      }
    }
    for start in stride(from: 0, to: unknown.count, by: 256) {
      let paths: [String] = Array(unknown[start...].prefix(256))
      let found: [String] = try Git(directory: top).records(["hash-object", "--"] + paths, separator: 10)
      for (path, object) in zip(paths, found) { versions[path]?.append(object) }
    }
    return versions
  }

  private mutating func read(_ root: String) throws(Git.Failure) {
    let git = Git(directory: root)
    let modes = try readStatus(git)
    var (last, unwatched) = ("", [(path: String, id: String)]())
    // `TAG MODE ID STAGE<tab>PATH`; a file with a conflict comes once for each stage.
    for record in try git.records(["ls-files", "-z", "--stage", "-v"]) {
      let (fields, name) = Self.split(record, at: 9, count: 1)
      let words = fields.flatMap { $0.split(separator: " ").map(String.init) }
      guard words.count == 4, !name.utf8.elementsEqual(last.utf8) else { continue }
      last = name
      let (path, mode) = (root + "/" + name, modes[name] ?? words[1])
      objects[path] = words[2]
      // `git status` does not look at files with skip-worktree or assume-unchanged.
      let isUnwatched = words[0] != "H"
      if words[3] != "0" {
        add(
          path, .obstacle("a file with a merge conflict", help: "resolve it, then run `git add` for the file")
        )
      } else if isUnwatched, (try? HostFile.status(path)) == nil {
        let help = "restore it, or run `git sparse-checkout disable`"
        add(path, .obstacle("a tracked file that is not checked out", help: help))
      } else if mode == "160000" {
        try readSubmodule(path)
      } else if mode == "120000" {
        add(path, .link)
      } else if mode != "000000" {
        add(path, .file(isExecutable: mode == "100755"))
        if isUnwatched { unwatched.append((path, words[2])) }
      }
    }
    guard !unwatched.isEmpty else { return }
    let ids = try git.records(["hash-object", "--"] + unwatched.map(\.path), separator: 10)
    changed += zip(unwatched, ids).filter { $0.id != $1 }.map(\.0.path)
  }

  private mutating func readSubmodule(_ path: String) throws(Git.Failure) {
    guard (try? HostFile.status(path + "/.git")) == nil else { return try read(path) }
    let help = "run `git submodule update --init --recursive`"
    add(path, .obstacle("a submodule that is not checked out", help: help))
  }

  /// Returns the modes that changed files have now.
  private mutating func readStatus(_ git: Git) throws(Git.Failure) -> [String: String] {
    var modes: [String: String] = [:]
    let options = [
      "--porcelain=v2", "-z", "--no-renames", "--untracked-files=all", "--ignore-submodules=dirty",
    ]
    for record in try git.records(["status"] + options) {
      if record.utf8.first == UInt8(ascii: "?") {
        untracked.append(git.directory + "/" + Self.split(record, at: 32, count: 1).rest)
      } else if record.utf8.first == UInt8(ascii: "1") {
        // `1 XY SUBMODULE MODE-IN-HEAD MODE-IN-INDEX MODE-IN-WORK-TREE ID ID PATH`
        let (fields, name) = Self.split(record, at: 32, count: 8)
        modes[name] = fields.dropFirst(5).first
        changed.append(git.directory + "/" + name)
      } else if record.utf8.first == UInt8(ascii: "u") {
        changed.append(git.directory + "/" + Self.split(record, at: 32, count: 10).rest)
      }
    }
    return modes
  }

  private mutating func add(_ path: String, _ kind: FileTree.Kind) {
    tracked.entries.append(FileTree.Entry(path: path, kind: kind))
  }

  private static func split(_ record: String, at byte: UInt8, count: Int) -> (fields: [String], rest: String)
  {
    let parts = record.utf8.split(separator: byte, maxSplits: count, omittingEmptySubsequences: false)
      .map { String(decoding: $0, as: UTF8.self) }
    return (parts.dropLast(), parts.last ?? "")
  }
}
