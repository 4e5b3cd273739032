internal import Diagnostics
internal import FleetModel
internal import Host

/// Reads an input with a relative path. The flake gets a copy, so that it is the same in every checkout.
struct InputDirectory {
  private static let mostFiles = 10_000
  private static let mostBytes = 64 << 20

  private let input: FlakeInput
  private let folder: ProfileFolder
  private let ignored: Set<String>
  private var files: [OwnModule.File] = []
  private var size = 0

  /// Gives each such input its files.
  static func read(_ inputs: inout [Name: FlakeInput], of profiles: ProfileSet) -> Report {
    var report = Report()
    for (name, input) in inputs.sorted(by: { $0.key < $1.key }) {
      guard let path = input.source.relativePath else { continue }
      let home = input.url.span.flatMap { profiles.folder(of: $0.source) } ?? profiles.folders[0]
      var directory = InputDirectory(
        input, home.neighbour(path.hasPrefix("./") ? String(path.dropFirst(2)) : path))
      do throws(Diagnostic) {
        inputs[name]?.copy = try directory.read(for: home)
      } catch {
        report.add(error)
      }
    }
    return report
  }

  private init(_ input: FlakeInput, _ folder: ProfileFolder) {
    (self.input, self.folder) = (input, folder)
    // Without git or a repository, nothing is ignored.
    let listed = Git(directory: folder.path).files(
      "--others", "--ignored", "--directory", "--exclude-per-directory=.gitignore")
    ignored = Set((listed ?? []).map(WorkingFolder.trimmed))
  }

  private mutating func read(for fleet: ProfileFolder) throws(Diagnostic) -> FlakeInput.Copy {
    let place = WorkingFolder()
    guard WorkingFolder.relative(place.absolute(fleet.path), to: place.absolute(folder.path)) == nil else {
      throw refusal(
        "contains the fleet itself", "move its files to a directory of their own, or use a git URL")
    }
    try take("")
    let flake = (input.source["dir"].map { $0 + "/" } ?? "") + "flake.nix"
    guard !files.isEmpty else { throw refusal("has no files", "correct `url`") }
    guard !input.isFlake || files.contains(where: { $0.path == flake }) else {
      throw refusal("has no \(flake)", "correct `url`, or add `flake: false`")
    }
    return FlakeInput.Copy(directory: folder.path, files: files)
  }

  private mutating func take(_ prefix: String) throws(Diagnostic) {
    for entry in try reading(prefix, HostFile.list) {
      let path = prefix + entry.name
      if entry.name == ".git" || ignored.contains(path) { continue }
      guard TargetPath("/flake/inputs/\(input.name.value)/\(path)") != nil,
        entry.kind == .file || entry.kind == .directory
      else {
        throw refusal(
          "has \(path), which is not a regular file with a plain name",
          "remove it, let git ignore it, or use a git URL")
      }
      if entry.kind == .directory {
        try take(path + "/")
      } else if let status = try reading(path, HostFile.status) {
        size += status.size
        guard files.count < Self.mostFiles, size <= Self.mostBytes else {
          throw refusal(
            "has more than \(Self.mostFiles) files or \(Self.mostBytes >> 20) MiB", "use a git URL")
        }
        let bytes = try reading(path) { file throws(HostError) in
          try HostFile.read(file, limit: Self.mostBytes)
        }
        files.append(OwnModule.File(path: path, bytes: bytes, isExecutable: status.mode & 0o100 != 0))
      }
    }
  }

  private func reading<Value>(_ path: String, _ body: (String) throws(HostError) -> Value) throws(Diagnostic)
    -> Value
  {
    do throws(HostError) { return try body(folder.path + "/" + path) } catch {
      throw refusal("is unreadable: \(folder.message(of: error))", "name a directory, relative to fleet.yaml")
    }
  }

  private func refusal(_ text: String, _ help: String) -> Diagnostic {
    Diagnostic(ProfileRules.unreadable, "input \(input.name.value) \(text)", at: input.url.span, help: help)
  }
}
