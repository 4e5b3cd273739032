private import CHost

/// The `.gitignore` that keeps keys and results out of a user's repository.
public enum IgnoreFile {
  public static let name = ".gitignore"
  /// Larger files are left alone.
  private static let limit = 1 << 20

  /// Makes git ignore directories next to the file. A file that mentions them already stays as it is; any other gets a
  /// line for each that it lacks, unless the directory ignores its own content. Returns those that got one.
  @discardableResult
  public static func add(_ folders: [String], in path: String) throws(HostError) -> [String] {
    var added: [String] = []
    let lock = name + ".lock"
    let parent = try HostFolder(path)
    let refused = { (refusal: HostLock.Refusal) -> HostError in
      if case .host(let error) = refusal { return error }
      return HostError(operation: "lock", path: path + "/" + name, errno: linux_EAGAIN)
    }
    try HostLock.hold(lock, in: parent, seconds: 10, refused: refused) { () throws(HostError) in
      defer { try? parent.remove(lock) }
      let status = try parent.status(name)
      guard status?.kind ?? .file == .file, status?.size ?? 0 <= limit else { return }
      var text = status == nil ? [] : try parent.read(name, limit: limit)
      let missing = folders.filter { folder in
        !mentions(folder, text)
          && !mentions(folder, (try? parent.openBelow("\(folder)/\(name)").readAll(limit: limit)) ?? [])
      }
      guard !missing.isEmpty else { return }
      if let last = text.last, last != 10 { text.append(10) }
      for folder in missing { text += Array("/\(folder)/\n".utf8) }
      try parent.replace(name, with: text, mode: status?.mode ?? 0o644, keepsOwner: status != nil)
      added = missing
    }
    return added
  }

  /// Makes a directory ignore its own content, unless it has a `.gitignore`.
  ///
  /// That file ignores itself, so it outlasts `git clean -fd`, `git stash -u` and the checkout of an earlier commit.
  public static func ignoreContent(of directory: String, matching patterns: [String] = ["*"])
    throws(HostError)
  {
    let folder = try HostFolder(directory)
    guard try folder.status(name) == nil else { return }
    let lines = patterns == ["*"] ? patterns : patterns + ["/" + name]
    try folder.replace(name, with: Array(lines.map { $0 + "\n" }.joined().utf8), mode: 0o644)
  }

  /// Returns whether the `.gitignore` in a directory says with `!` that git should take one of its entries.
  public static func admits(_ entry: String, in directory: String) throws(HostError) -> Bool {
    guard try HostFile.status(directory + "/" + name)?.kind == .file else { return false }
    let lines = try HostFile.read(directory + "/" + name, limit: limit).split { $0 == 10 || $0 == 13 }
    return lines.contains { $0.first == UInt8(ascii: "!") && mentions(entry, Array($0)) }
  }

  /// Whether the directory is in the working tree of a git repository.
  public static func isInRepository(_ path: String) -> Bool {
    WorkingFolder.nearest(from: WorkingFolder().absolute(path), containing: [".git"]) != nil
  }

  /// Whether a line is about the directory, or about everything: what a person decided stays.
  private static func mentions(_ folder: String, _ text: [UInt8]) -> Bool {
    text.split(whereSeparator: { $0 == 10 || $0 == 13 }).contains { line in
      let pattern = String(decoding: line, as: UTF8.self).drop { $0 == "!" || $0 == "/" }
      let name = pattern.hasSuffix("/") ? pattern.dropLast() : pattern
      return name == folder || ["*", "**", "**/" + folder].contains(String(name))
    }
  }
}
