import Host

/// A directory with files and links, removed when the test is over.
struct UnitTree {
  let folder: String

  /// Paths with their texts; a text that starts with `-> ` is a link.
  static func with<Result>(_ files: [String: String], _ body: (UnitTree) throws -> Result) throws -> Result {
    let folder = try HostFile.makeTemporaryDirectory(prefix: "imagegen-units")
    defer { try? HostFile.removeTree(folder) }
    // systemd reads it as another user.
    try HostFile.setMode(0o755, of: folder)
    for (path, text) in files.sorted(by: { $0.key < $1.key }) {
      let parent = path.split(separator: "/").dropLast().joined(separator: "/")
      try HostFile.makeDirectories("\(folder)/\(parent)", mode: 0o755)
      if text.hasPrefix("-> ") {
        try HostFile.link(
          "\(folder)/\(path)", to: String(text.dropFirst(3)).replacing("FOLDER", with: folder))
      } else {
        try HostFile.write(Array(text.utf8), to: "\(folder)/\(path)", mode: 0o644)
      }
    }
    return try body(UnitTree(folder: folder))
  }
}
