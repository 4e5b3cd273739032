internal import Diagnostics
internal import Host

/// The files of a commit or of the working tree, before their content is read.
struct TreeListing {
  enum Kind: Hashable {
    case file(isExecutable: Bool)
    case link
    case submodule
  }

  struct Entry: Hashable {
    /// From the top of the repository.
    let path: String
    let kind: Kind
    /// Git's name for its content; `nil` where only the working tree has that.
    let id: String?
  }

  static let mostFiles = 200_000

  private(set) var entries: [Entry] = []

  /// - Parameter commit: `nil` for the working tree, without what git ignores.
  init(_ commit: String?, of repository: Repository) throws(CommandFailure) {
    if let commit {
      // `MODE TYPE ID<tab>PATH`
      entries = try repository.records(["ls-tree", "-r", "-z", "--full-tree", commit]).compactMap {
        Self.entry($0, idAt: 2)
      }
    } else {
      try listWorkingTree(of: repository)
    }
    guard entries.count <= Self.mostFiles else {
      throw Snapshot.tooLarge("more than \(Self.mostFiles) files")
    }
  }

  /// Unchanged files are taken as git stores them, so that line endings and filters of the checkout are no change.
  private mutating func listWorkingTree(of repository: Repository) throws(CommandFailure) {
    let changed = try repository.records(["diff-files", "-z", "--name-only", "--ignore-submodules=dirty"])
    let untracked = try repository.records(["ls-files", "-z", "--others", "--exclude-standard"])
    var onDisk = Set((changed + untracked).map { Array($0.utf8) })
    var submodules: Set<String> = []
    // `MODE ID STAGE<tab>PATH`
    for entry in try repository.records(["ls-files", "-z", "--stage"]).compactMap({ Self.entry($0, idAt: 1) })
    {
      if entry.kind == .submodule { submodules.insert(entry.path) }
      if !onDisk.contains(Array(entry.path.utf8)) { entries.append(entry) }
    }
    for path in changed + untracked where onDisk.remove(Array(path.utf8)) != nil {
      // Git lists a repository inside the working tree as a directory.
      let isRepository = path.utf8.last == 47 || submodules.contains(path)
      let kind = isRepository ? .submodule : try Self.kind(of: path, below: repository.top)
      if let kind { entries.append(Entry(path: WorkingFolder.trimmed(path), kind: kind, id: nil)) }
    }
  }

  /// `nil` for what git would take for deleted.
  private static func kind(of path: String, below top: String) throws(CommandFailure) -> Kind? {
    // It cannot be opened, and is named later.
    guard isUnicode(path) else { return .file(isExecutable: false) }
    let parent = top + "/" + path.directory
    guard HostFile.real(parent) == WorkingFolder.trimmed(parent),
      let status = try onHost({ () throws(HostError) in try HostFile.status(top + "/" + path) })
    else { return nil }
    return switch status.kind {
    case .file: .file(isExecutable: status.mode & 0o100 != 0)
    case .link: .link
    case .directory, .other: nil
    }
  }

  static func isUnicode(_ path: String) -> Bool { !path.unicodeScalars.contains("\u{fffd}") }

  private static func entry(_ record: String, idAt place: Int) -> Entry? {
    let parts = record.utf8.split(separator: 9, maxSplits: 1).map { String(decoding: $0, as: UTF8.self) }
    let fields = parts.first?.split(separator: " ") ?? []
    guard parts.count == 2, fields.count == 3 else { return nil }
    let kind: Kind =
      fields[0] == "160000"
      ? .submodule : fields[0] == "120000" ? .link : .file(isExecutable: fields[0] == "100755")
    return Entry(path: parts[1], kind: kind, id: String(fields[place]))
  }
}

/// Paths from the top of the repository, which itself is the empty one. They are split by bytes, because a name may begin
/// with a combining mark.
extension String {
  var parts: [String] { utf8.split(separator: 47).map { String(decoding: $0, as: UTF8.self) } }
  var directory: String { parts.dropLast().joined(separator: "/") }
  var fileName: String { parts.last ?? "" }

  func child(_ name: String) -> String { isEmpty ? name : name.isEmpty ? self : self + "/" + name }

  /// Whether it is that directory or below it.
  func isWithin(_ directory: String) -> Bool { parts.starts(with: directory.parts) }
}
